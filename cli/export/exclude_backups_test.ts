import { assert, assertEquals, assertMatch } from "@std/assert";
import { Project } from "../../tests/e2e/packages_support.ts";
import { backupRules } from "./backup_files.ts";
import { buildContext } from "./build_context.ts";
import { dockerFiles, textOf, writeDockerFiles } from "./dockerfile.ts";
import { excludeBackupsIn, excludeNewBackup } from "./exclude_backups.ts";
import { taggedImage } from "./project_image.ts";

const present = Object.fromEntries(dockerFiles("grid.json"));
const released = {
  ...present,
  ".dockerignore": present[".dockerignore"]?.replace(backupRules, ""),
};

const backups = {
  "monday/FORMAT": "ovid backup 2\n",
  "monday/.gitignore": "*\n",
  "monday/127.0.0.1_5101/journal/grid": "private",
  "monday/__1__80/journal/store-a-1.sqlite": "private",
  "a/.b/[old] one/SHA256SUMS": `${"0".repeat(64)}  db:5000/journal/agents.json\n`,
  "a/.b/[old] one/db:5000/journal/agents.json": "private",
  "a/.b/[old] one/db:5000/journal/snapshot-2": "private",
  "half-3f2a/db_5000/journal/journal-1": "private",
  "half-3f2a/db_5000/journal/store-a-1.sqlite-wal": "private",
  "all/FORMAT": "ovid backup 2\n",
  "all/chain-20270105T143000.000Z/00000001.gz.tmp": "private",
  "all/chain-20270104T143000.000Z.tmp/00000001.gz": "private",
};

const leaked = (project: Project) =>
  buildContext(project.path).filter((file) => textOf(project.file(file)) === "private");

Deno.test("dockerFiles(): no kind of backup gets into the image, or changes its tag", () => {
  const own = ["src/journal/grid/a.ts", "year_2026/journal/may.md", "chain-1/a.ts", "lock/FORMAT"];
  using project = new Project().write({
    ...present,
    ...Object.fromEntries(own.map((file) => [file, "1"])),
  });
  const needs = { modules: own.map((file) => project.file(file)), secrets: [] };
  const image = () => taggedImage("shop", { folder: project.path, place: "/app" }, needs);
  const before = image();
  assertEquals(excludeNewBackup(project.file("monday")), []);
  project.write(backups);
  assertEquals([excludeBackupsIn(project.path), leaked(project), image()], [[], [], before]);
});

Deno.test("excludeBackupsIn() adds the rules to the project of a release, once it has a backup", () => {
  using project = new Project().write({ ...released, ".gitignore": "keys" });
  assertEquals(excludeBackupsIn(project.path), []);
  assert(leaked(project.write(backups)).length > 0);
  assertMatch(excludeBackupsIn(project.path).join(), /^added rules .*dockerignore.*gitignore/);
  assertEquals([leaked(project), excludeBackupsIn(project.path)], [[], []]);
  assertEquals(textOf(project.file(".gitignore")), `keys\n${backupRules}`);
});

Deno.test("excludeNewBackup() adds the rules before there are data, also through a link", () => {
  using project = new Project().write(released);
  using outside = new Project().link("link", project.path);
  assertEquals(excludeNewBackup(outside.file("monday")), []);
  assertEquals(excludeNewBackup(project.file(".ovid/monday")), []);
  assertMatch(excludeNewBackup(outside.file("link/a/b")).join(), /^added rules .* "a\/b"$/);
  assertEquals(leaked(project.write(backups)), []);
});

Deno.test("excludeNewBackup() only warns where the user's own files decide", () => {
  for (
    const own of [{ "Dockerfile": "FROM node" }, {
      "Dockerfile.dockerignore": `${backupRules}!monday`,
    }]
  ) {
    using project = new Project().write({ ...released, ...own });
    assertMatch(
      excludeNewBackup(project.file("monday")).join(),
      /^warning: the backup "monday" would be/,
    );
    assertEquals(textOf(project.file(".dockerignore")), released[".dockerignore"]);
  }
});

Deno.test("writeDockerFiles() replaces the unedited files of a release", () => {
  const lock = { packages: { "node_modules/ovid": { resolved: "file:ovid.tgz" } } };
  using project = new Project().write({ ...released, "package-lock.json": lock, ...backups });
  writeDockerFiles(project.file("grid.json"));
  assertEquals(leaked(project), []);
});
