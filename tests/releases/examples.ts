// The examples of the previous release, from the history of this repository.

import { join } from "@std/path";
import { builtOnce } from "../built_once.ts";
import { unpackCommit } from "../e2e/shared/older.ts";
import { Workspace } from "../e2e/shared/support.ts";
import type { Edit } from "./breaks.ts";
import { type Files, readFiles, writeFiles } from "./data_archive.ts";
import { allEdits, edited } from "./edits.ts";
import { latestRelease } from "./releases.ts";

/** Their files as released, by their paths below `examples/`. */
export async function releasedExamples(): Promise<Files> {
  const folder = await builtOnce(
    `examples-${latestRelease}`,
    (folder) => unpackCommit(latestRelease, folder, "examples"),
  );
  return readFiles(join(folder, "examples"));
}

/** A temporary folder that has the examples with these edits. */
export function unpackExamples(files: Files, edits: readonly Edit[] = allEdits): Workspace {
  const workspace = new Workspace();
  writeFiles(workspace.path, edited("examples", files, edits));
  return workspace;
}

/** Whether a file of the examples is a grid. Those of a lab are left out, since they lack a student's code. */
export const isGrid = (path: string): boolean => path.endsWith(".json") && !/^\w*lab\//.test(path);
