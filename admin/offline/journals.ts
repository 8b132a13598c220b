// The journals of the boxes in the folder of a grid, or in a backup.

import { join } from "@std/path";
import { ifThere } from "../../box/if_there.ts";
import { isLocked } from "../../box/journal/data_lock.ts";
import { type GridRecord, readGridRecord } from "../../box/journal/grid_record.ts";

/**
 * The prefix of the folder in which a restore prepares the data of all boxes. A kill or a power cut leaves it behind.
 */
export const restoreDraftPrefix = ".restored-";

export function foldersIn(path: string): string[] {
  const entries = ifThere(() => [...Deno.readDirSync(path)]) ?? [];
  return entries.filter(({ isDirectory, name }) =>
    isDirectory && !name.startsWith(restoreDraftPrefix)
  )
    .map(({ name }) => join(path, name));
}

/** The journals of all boxes in the folder of a grid. */
export const journalsIn = (folder: string): string[] =>
  foldersIn(folder).map((each) => join(each, "journal"));

/**
 * The grid records of the journals in a folder: the latest versions first, and of those the ones of running boxes.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function recordsIn(folder: string): (GridRecord & { readonly isRunning: boolean })[] {
  return journalsIn(folder).flatMap((journal) => {
    const record = readGridRecord(journal);
    return record === undefined ? [] : { ...record, isRunning: isLocked(journal) };
  }).sort((a, b) => b.number - a.number || Number(b.isRunning) - Number(a.isRunning));
}
