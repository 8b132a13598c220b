import { assertEquals, assertMatch } from "@std/assert";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { git, takenByGit } from "../../tests/rigs/git.ts";
import { claimFolder } from "../backup/chain_folder.ts";
import { writeKeys } from "../keys/keys.ts";
import { ignoreBoxData, ignoreOvidFolder } from "./ignore_data.ts";
import { addIgnoreRules, ruleFor } from "./ignore_rules.ts";

const boxData = { "journal/journal-1": "", owner: "", reserve: "", "set-aside/a/b": "" };

function repository(files: Readonly<Record<string, unknown>>): Project {
  const project = new Project().write(files);
  git(project.path, "init");
  return project;
}

Deno.test("addIgnoreRules() keeps a user's text and line ends, and adds each rule once", () => {
  const own = "\uFEFF!b\r\n/a\r\ndist";
  using project = repository({ ".gitignore": own, a: "", b: "", "c[1]*": "", c1: "" });
  const rules = ["a", "b", "c[1]*"].map(ruleFor);
  for (const _ of [1, 2]) assertEquals(addIgnoreRules(project.path, rules), true);
  assertEquals(
    Deno.readTextFileSync(project.file(".gitignore")),
    `${own}\r\n# Ovid's data and secrets.\r\n/c\\[1]\\*\r\n`,
  );
  assertEquals(takenByGit(project.path), [".gitignore", "b", "c1"]);
});

Deno.test("addIgnoreRules() hides a key from git after any two lines of the user's", () => {
  const lines = ["*", "/ca.key", "*.key", "!ca.*", "!*.key", "!*", "!**/c?.key", "!.gitignore"];
  const texts = lines.flatMap((first) => lines.map((second) => `${first}\n${second}\n`));
  const rules = [ruleFor("ca.key"), "*"];
  const cases = rules.flatMap((rule) => texts.map((text) => ({ rule, text })));
  using project = repository({});
  for (const [at, { rule, text }] of cases.entries()) {
    project.write({ [`${at}/.gitignore`]: text, [`${at}/ca.key`]: "" });
    const [once, twice] = [1, 2].map(() => {
      addIgnoreRules(project.file(`${at}`), [rule]);
      return Deno.readTextFileSync(project.file(`${at}/.gitignore`));
    });
    assertEquals(twice, once);
  }
  assertEquals(takenByGit(project.path).filter((path) => path.endsWith(".key")), []);
});

Deno.test("addIgnoreRules() creates no folder, and writes through no link", () => {
  using project = new Project().write({ shared: "" }).link("linked/.gitignore", "../shared");
  assertEquals(addIgnoreRules(project.file("absent"), ["*"]), false);
  assertEquals(addIgnoreRules(project.file("linked"), ["*"]), false);
  assertEquals(Deno.readTextFileSync(project.file("shared")), "");
});

Deno.test("ignoreOvidFolder() replaces the rule that a loss of power has taken", () => {
  using project = repository({ ".ovid/.gitignore": "", ".ovid/grid/secret": "", "grid.json": "" });
  ignoreOvidFolder(project.file(".ovid/grid"));
  assertEquals(takenByGit(project.path), ["grid.json"]);
});

Deno.test("ignoreBoxData() hides all of a folder that has only a box's data", () => {
  using project = repository({ ...boxData, "files/log": "" });
  Deno.mkdirSync(project.file("data"));
  for (const name of ["journal", "owner", "reserve", "set-aside", "files"]) {
    Deno.renameSync(project.file(name), project.file(`data/${name}`));
  }
  for (const _ of [1, 2]) ignoreBoxData(project.file("data"));
  assertEquals(takenByGit(project.path), []);
});

Deno.test("ignoreBoxData() hides none of a project's own files", () => {
  const own = { "files/logo.svg": "", "grid.json": "", "src/journal/page.ts": "" };
  using project = repository({ ...boxData, ...own });
  ignoreBoxData(project.path);
  assertEquals(takenByGit(project.path), [".gitignore", ...Object.keys(own)]);
});

Deno.test("writeKeys() hides each private key, also those that a release has written", async () => {
  const security = { ca: "ca.crt", cert: "keys/{name}/tls.crt", key: "keys/{name}/tls.key" };
  const agents = { a: { type: "dummy", box: "127.0.0.1:1" } };
  using project = repository({ "grid.json": { security, agents }, "slides.key": "" });
  const keysTaken = () => takenByGit(project.path).filter((path) => path.endsWith(".key"));
  await writeKeys(project.file("grid.json"));
  await writeKeys(project.file("grid.json"), { client: "app", may: "read" });
  assertEquals(keysTaken(), ["slides.key"]);
  for (const name of [".", "keys/app"]) Deno.removeSync(project.file(`${name}/.gitignore`));
  await writeKeys(project.file("grid.json"));
  assertEquals(keysTaken(), ["slides.key"]);
});

Deno.test("a backup keeps the .gitignore with which the user has prepared its folder", async () => {
  using project = repository({ "backup/.gitignore": "# Mine.\n" });
  using _claim = await claimFolder(project.file("backup"));
  assertMatch(Deno.readTextFileSync(project.file("backup/.gitignore")), /^# Mine\.\n/);
  assertEquals(takenByGit(project.path), []);
});
