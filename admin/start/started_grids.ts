// The grids that have run on this machine, by the paths of their default data folders. The very
// first start of a loopback grid needs no flag, and only something outside the project can tell it
// from a start after a deploy has replaced that project. Each path is a file in a tree below the
// user's state folder, and its text is the path of the grid file, if there was one.

import { dirname, join, resolve } from "@std/path";
import { exists, foldersAbove, isFolder, isLink, namesIn, textOf } from "../../box/if_there.ts";
import { makeFolderDurably, replaceFile } from "../../box/journal/replace_file.ts";
import { ownerOnly } from "../../box/owner_only.ts";
import { unlessThrown } from "../../core/error.ts";
import { gridFolder, namedAfter, realOf, stateFolder } from "../folders.ts";

/** The place of an absolute path in the tree. A path of Windows has a colon. */
const entryOf = (path: string): string => join(stateFolder(), "grids", path.replace(":", ""));

/** The default folders of a grid file. One behind a link `current`, or one that was applied, has a second. */
export const homesOf = (gridFile: string): string[] => [namedAfter(gridFile), gridFolder(gridFile)];

/** Whether a grid has run with one of these default folders, whichever folder it was given. */
export function hasStarted(homes: readonly string[]): boolean {
  return unlessThrown(() => homes.some((home) => exists(entryOf(home)))) ?? false;
}

/** Whether the machine knows that no grid has run with these default folders. Without a writable home, it cannot. */
export function isVeryFirstStart(homes: readonly string[]): boolean {
  return unlessThrown(() => {
    makeFolderDurably(entryOf(""), { mode: ownerOnly.folder });
    Deno.removeSync(Deno.makeTempFileSync({ dir: entryOf("") }));
    return !hasStarted(homes) && orphanAbove(homes) === undefined;
  }) ?? false;
}

/** The folder of a grid that has run beside these or further up, and whose file was moved or renamed since. */
export function orphanAbove([home = ""]: readonly string[]): string | undefined {
  const folders = foldersAbove(dirname(home)).map((each) => join(each, ".ovid"));
  const lacksFile = (each: string) => !exists(textOf(entryOf(each)) || each);
  return folders
    .flatMap((folder) =>
      (unlessThrown(() => namesIn(entryOf(folder))) ?? []).map((name) => join(folder, name))
    )
    .find((each) => each !== home && isFolder(each) && !isLink(each) && lacksFile(each));
}

/**
 * Records that a grid has started. Errors are ignored, since a box must also run for a user without a writable home.
 */
export function rememberStart(homes: readonly string[], gridFile?: string): void {
  unlessThrown(() => {
    const text = gridFile !== undefined && exists(gridFile) ? resolve(gridFile) : "";
    for (const entry of homes.map(entryOf).filter((each) => !exists(each))) {
      makeFolderDurably(dirname(entry), { mode: ownerOnly.folder });
      replaceFile(entry, text);
    }
  });
}

/** Forgets the grid whose file in `folder` has this name, or else all grids of that folder. */
export function forgetStarts(folder: string, name = ""): void {
  const entry = join(realOf(resolve(folder)), ".ovid", name);
  unlessThrown(() => Deno.removeSync(entryOf(entry), { recursive: true }));
}
