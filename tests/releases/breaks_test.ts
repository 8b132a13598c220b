// The programs of the previous release load after the edits of breaks.ts, and each edit has a
// reason. e2e/examples_test.ts runs the examples, and tries them without each edit.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { requireRightCode } from "../../admin/code_check.ts";
import { loadGrid } from "../../box/mod.ts";
import { hasCommit } from "../e2e/shared/older.ts";
import { Workspace } from "../e2e/shared/support.ts";
import { skip } from "../rigs/programs.ts";
import { slow, verySlow } from "../rigs/slow.ts";
import type { Edit } from "./breaks.ts";
import { archiveNames, type Files, readArchive, writeFiles } from "./data_archive.ts";
import {
  allEdits,
  describeEdit,
  edited,
  editsWithout,
  pathsChangedBy,
  projectOf,
} from "./edits.ts";
import { isGrid, releasedExamples, unpackExamples } from "./examples.ts";
import { latestRelease } from "./releases.ts";
import type { SiteArchive } from "./service/archive.ts";

const isOfArchives = ({ files }: Edit): boolean => files.startsWith("archives/");

Deno.test("an edit of an archive changes its project, and never its data", () => {
  const archive: SiteArchive = readArchive(`${latestRelease}_service_one_backup`);
  const project = projectOf(archive);
  const changed = edited("archives", project, [{ files: "archives/**", find: /^/g, replace: "é" }]);
  assertEquals(
    Object.keys(changed).sort(),
    ["activities.ts", "diary.ts", "grid.json", "keyed.ts", "plain.ts", "tasks.ts"],
  );
  for (const [path, { text, bytes }] of Object.entries(project)) {
    assertEquals(changed[path], { text: `é${text}`, bytes: bytes + 2 });
  }
  assertEquals(
    edited("examples", project, [{ files: "archives/**", find: "a", replace: "" }]),
    project,
  );
});

if (hasCommit(latestRelease)) {
  slow.test(`the example grids of ${latestRelease} load, and each edit matches`, async () => {
    const files = await releasedExamples();
    for (const edit of allEdits.filter((edit) => !isOfArchives(edit))) {
      assert(
        pathsChangedBy(edit, "examples", files).length > 0,
        `${describeEdit(edit)} matches nothing`,
      );
    }
    using examples = unpackExamples(files);
    const grids = Object.keys(files).filter(isGrid);
    assert(grids.length > 0);
    for (const path of grids) await loadGrid(examples.file(path));
  });
} else skip(`the examples of ${latestRelease} (its commit is not here)`);

interface Project {
  /** The name of an archive that has it. */
  readonly name: string;
  readonly files: Files;
  readonly grid: string;
}

let projects: readonly Project[] | undefined;

/** The projects of the archives. Those that differ only in their ports count as one. */
function readProjects(): Project[] {
  const byCode = new Map<string, Project>();
  for (const name of archiveNames("")) {
    const archive = readArchive(name);
    if (archive.grids === undefined) continue;
    const files = projectOf(archive);
    const code = Object.entries(files).filter(([path]) => path.endsWith(".ts")).sort();
    const grid: string = archive.grids.at(-1).file;
    const key = JSON.stringify([code, files[grid]?.text.replaceAll(/:\d+"/g, "")]);
    byCode.set(key, { name, files, grid });
  }
  return [...byCode.values()];
}

async function load({ files, grid }: Project, edits: readonly Edit[]): Promise<void> {
  using workspace = new Workspace();
  writeFiles(workspace.path, edited("archives", files, edits));
  await requireRightCode("run", grid, await loadGrid(workspace.file(grid)));
}

for (const edit of allEdits.filter(isOfArchives)) {
  verySlow.test(`each archive that gets ${describeEdit(edit)} needs it`, async () => {
    projects ??= readProjects();
    const changed = projects.filter(({ files }) =>
      pathsChangedBy(edit, "archives", files).length > 0
    );
    assert(changed.length > 0, "the edit matches nothing");
    for (const project of changed) {
      await load(project, allEdits);
      if (edit.isForHandler) continue;
      const needless = `${project.name} loads without the edit`;
      await assertRejects(() => load(project, editsWithout(edit)), Error, "", needless);
    }
  });
}
