// After each command that writes data or secrets, git takes only the user's own files.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { Project, teller } from "../../../tests/e2e/shared/packages_support.ts";
import { freePorts } from "../../../tests/e2e/shared/support.ts";
import { git, takenByGit } from "../../../tests/rigs/git.ts";

const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };

function repository(settings: object = {}): { project: Project; box: string } {
  const box = `127.0.0.1:${freePorts(1)}`;
  const project = new Project().write({
    "grid.json": { agents: { a: { type: "dummy", box } }, ...settings },
  });
  git(project.path, "init");
  return { project, box };
}

async function runBox(project: Project, ...args: string[]): Promise<void> {
  await using box = project.start("box", "grid.json", ...args);
  await box.up();
}

Deno.test("a box hides its data and secret, also if a release has left them open", async () => {
  const { project, box } = repository();
  using _project = project;
  await runBox(project, box, "--secret");
  assertEquals(takenByGit(project.path), ["grid.json"]);
  Deno.removeSync(project.file(".ovid/.gitignore"));
  await runBox(project, box, "--data", "data");
  assertEquals(takenByGit(project.path), ["grid.json"]);
});

Deno.test("a box whose data folder is the project hides only its data and the private keys", async () => {
  const { project, box } = repository({ security });
  using _project = project.write({ ".gitignore": "dist" });
  await project.fine("keys", "grid.json");
  Deno.removeSync(project.file("keys/.gitignore"));
  await runBox(project, box, "--data", ".");
  assertEquals(
    takenByGit(project.path).filter((path) => !path.endsWith(".crt")),
    [".gitignore", "grid.json", "keys/.gitignore"],
  );
});

Deno.test("an export is hidden only if it has a secret that git lacks", async () => {
  const attrs = { port: 8080, expose: ["a"], token: "0123456789abcdef0123456789abcdef" };
  const { project } = repository({
    agents: {
      a: { type: "./agent.ts", box: "127.0.0.1:5100" },
      web: { type: "gateway", box: "127.0.0.1:5100", attrs },
    },
  });
  using _project = project.write({ "agent.ts": teller("", '"hello"') });
  const exportAll = async (name: string): Promise<string> => {
    await project.fine("export", "folder", "grid.json", "--out", name);
    const flags = ["--insecure", `--out=${name}.yaml`];
    return (await project.run("export", "kubernetes", "grid.json", ...flags)).stderr;
  };
  assertStringIncludes(await exportAll("hidden"), "hidden.yaml has the grid's token");
  git(project.path, "add", "grid.json");
  await exportAll("shown");
  assertEquals(
    takenByGit(project.path).filter((path) => /\.(json|yaml)$/.test(path)),
    ["shown.yaml", "shown/grid.json"],
  );
});
