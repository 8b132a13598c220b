// Tells which boxes take part in the birth of a grid, and whether a data folder is empty.

import { join } from "@std/path";
import { withData } from "../../agents/config_agent/displaced.ts";
import { ifThere, namesIn } from "../../box/if_there.ts";
import { birthFileName, readBirthRecord } from "../../box/journal/birth_record.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import { isRestored } from "../../box/journal/origin.ts";
import { isDataFile, readData } from "../../box/journal/recovery.ts";
import { mayHaveGoOvid } from "../../core/grid/goovid_types.ts";
import type { BoxId } from "../../core/id.ts";
import type { RunnableGrid } from "../load.ts";

type Running = Pick<RunnableGrid, "grid" | "definitions">;

/** The boxes that store data that matter. */
export function dataBoxesOf({ grid, definitions }: Running): BoxId[] {
  const boxes = new Set(withData(grid, definitions).map(({ box }) => box));
  return grid.boxes.filter((box) => boxes.has(box));
}

/** Whether the boxes of a new grid wait until somebody says that it is new. */
export function needsBirth(running: Running): boolean {
  return !mayHaveGoOvid(running.grid) && dataBoxesOf(running).length > 0;
}

const hasJournal = (folder: string): boolean => namesIn(folder).some(isDataFile);

/** Whether a box has run on the journal `folder`, or a restore has written it. A failed start does not count. */
export async function hasData(folder: string): Promise<boolean> {
  if (!hasJournal(folder)) return false;
  if (readGridRecord(folder) !== undefined || isRestored(folder)) return true;
  // The start of the box says what is wrong with a journal that cannot be read.
  return await readData(realFiles, folder).then(({ size }) => size > 0, () => true);
}

/** Whether the journal `folder` belongs to no grid yet. */
export async function isEmptyFolder(folder: string): Promise<boolean> {
  if (hasJournal(folder) && readBirthRecord(folder)?.gridId !== undefined) return false;
  return !await hasData(folder);
}

/** Whether a data folder is missing, or has only what a box stores while it waits. */
export function isUnused(folder: string): boolean {
  return namesIn(folder).every((name) => name === "journal" || name === ".gitignore") &&
    namesIn(join(folder, "journal")).every((name) => name === birthFileName);
}

/** Deletes a folder that {@linkcode isUnused}. Fails if it has got data meanwhile. */
export function removeUnused(folder: string): void {
  for (const name of [join("journal", birthFileName), "journal", ".gitignore", ""]) {
    ifThere(() => Deno.removeSync(join(folder, name)));
  }
}
