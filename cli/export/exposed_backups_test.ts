import { assert, assertEquals, assertMatch } from "@std/assert";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { backupRules } from "./backup_files.ts";
import { buildContext } from "./build_context.ts";
import { dockerFiles, textOf } from "./dockerfile.ts";
import { backupsInImage, checkNewBackup } from "./exposed_backups.ts";
import { taggedImage } from "./project_image.ts";

const present = Object.fromEntries(dockerFiles("grid.json"));
const withoutRules = {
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
  assertEquals(checkNewBackup(project.file("monday")), []);
  project.write(backups);
  assertEquals([backupsInImage(project.path), leaked(project), image()], [[], [], before]);
});

Deno.test("backupsInImage() finds each backup in the image, and changes no file", () => {
  using project = new Project().write(withoutRules);
  assertEquals(backupsInImage(project.path), []);
  assert(leaked(project.write(backups)).length > 0);
  const named = backupsInImage(project.path);
  assertEquals(named.sort(), ["a/.b/[old] one", "all", "half-3f2a", "monday"]);
  assertEquals(textOf(project.file(".dockerignore")), withoutRules[".dockerignore"]);
});

Deno.test("checkNewBackup() warns before there are data, also through a link", () => {
  using project = new Project().write(withoutRules);
  using outside = new Project().link("link", project.path);
  assertEquals(checkNewBackup(outside.file("monday")), []);
  assertEquals(checkNewBackup(project.file(".ovid/monday")), []);
  assertMatch(checkNewBackup(outside.file("link/a/b")).join(), /^warning: the backup "a\/b" would/);
});

Deno.test("checkNewBackup() reads the Dockerfile's own ignore file", () => {
  const own = { "Dockerfile.dockerignore": `${backupRules}!monday` };
  using project = new Project().write({ ...present, ...own });
  assertMatch(checkNewBackup(project.file("monday")).join(), /^warning: the backup "monday" would/);
});
