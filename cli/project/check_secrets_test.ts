import { assertEquals, assertMatch } from "@std/assert";
import { inspectGrid } from "../../admin/grid_file.ts";
import { describeProblem } from "../../core/config/problem.ts";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { git } from "../../tests/rigs/git.ts";
import { checkSecrets } from "./check_secrets.ts";

const security = { ca: "tls/ca.crt", cert: "tls/{name}.crt", key: "tls/{name}.key" };
const agents = { a: { type: "dummy", box: "127.0.0.1:1" } };

async function problemsOf(project: Project): Promise<string> {
  const { grid, source } = await inspectGrid(project.file("a/grid.json"), { runPlugins: false });
  if (grid === undefined) throw new Error("The grid is invalid");
  return checkSecrets(grid, source).map(describeProblem).join("\n");
}

Deno.test("checkSecrets() fails until .dockerignore has the data, the keys and .env", async () => {
  const files = { "package.json": {}, "a/grid.json": { security, agents } };
  using project = new Project().write({ ...files, ".env": "", "a/tls/ca.key": "" });
  assertEquals(await problemsOf(project), "");
  project.write({ Dockerfile: "COPY . ." });
  assertMatch(await problemsOf(project), /lines "a\/.ovid", ".env", "a\/tls\/ca.key" at the end/);
  project.write({ ".dockerignore": "a/.ovid\n.env\na/tls\n!**/ca.*\n" });
  assertMatch(await problemsOf(project), /line "a\/tls\/ca.key" at the end/);
  project.write({ ".dockerignore": "a/.ovid\n.env\na/tls/ca.key\n" });
  assertEquals(await problemsOf(project), "");
});

Deno.test("checkSecrets() fails while an image could copy a backup", async () => {
  using project = new Project().write({
    "package.json": {},
    "a/grid.json": { agents },
    "a/.ovid/grid/127.0.0.1_1/journal/journal-1": "",
    "monday/127.0.0.1_1/journal/journal-1": "",
    "all/chain-20270105T143000.000Z/00000001.gz": "",
  });
  assertEquals(await problemsOf(project), "");
  project.write({ Dockerfile: "COPY . .", ".dockerignore": "a/.ovid\n" });
  assertMatch(await problemsOf(project), /backup "all", which an image.*backup "monday"/s);
  project.write({ ".dockerignore": "a/.ovid\nmonday\nall\n" });
  assertEquals(await problemsOf(project), "");
});

Deno.test("checkSecrets() fails while git tracks a secret, though a rule ignores it", async () => {
  for (const secret of ["a/.env", "a/tls/ca.key", "a/.ovid/grid/secret"]) {
    using project = new Project().write({ "a/grid.json": { security, agents }, [secret]: "x" });
    const tracked = new RegExp(`${RegExp.escape(secret.split("/").at(-1))}, which is staged or`);
    git(project.path, "init");
    git(project.path, "add", "--all");
    assertMatch(await problemsOf(project), tracked);
    const author = ["-c", "user.name=a", "-c", "user.email=a@example.com"];
    git(project.path, ...author, "-c", "commit.gpgsign=false", "commit", "--message", "first");
    project.write({ ".gitignore": `${secret}\n` });
    assertMatch(await problemsOf(project), tracked);
    git(project.path, "rm", "--cached", secret);
    assertEquals(await problemsOf(project), "");
  }
});

Deno.test("checkSecrets() fails while git would add .env", async () => {
  using project = new Project().write({ "a/grid.json": { agents }, "a/.env": "" });
  git(project.path, "init");
  project.write({ ".gitignore": ".env\n!a/.e*\n" });
  assertMatch(await problemsOf(project), /\.env, which git would commit/);
  project.write({ ".gitignore": ".env\n" });
  assertEquals(await problemsOf(project), "");
});
