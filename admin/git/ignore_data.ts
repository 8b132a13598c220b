// Keeps the data of boxes, and the secret of their grid, out of git. The .gitignore is never inside the folder of a grid or
// of a journal, where a box would take any file for data.

import { basename, dirname, resolve } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { foldersAbove, namesIn } from "../../box/if_there.ts";
import { reserveName } from "../../box/journal/reserve.ts";
import { addIgnoreRules, ignoreFileName, ruleFor } from "./ignore_rules.ts";

/** What a box keeps in its data folder, besides the `files` of its agents. */
const boxNames: readonly string[] = ["journal", "set-aside", "owner", reserveName];

/** Makes git ignore the nearest folder `.ovid` above `path`, if there is one. */
export function ignoreOvidFolder(path: string): void {
  const home = foldersAbove(path).find((folder) => basename(folder) === ".ovid");
  if (home !== undefined) addIgnoreRules(home, ["*"]);
}

/**
 * Makes git ignore the data in a box's folder. That folder may be the user's project, so the rules name each of Ovid's parts.
 *
 * @param hasFiles Whether an agent of the box may write files. If none does, a project's folder `files` is the user's.
 */
export function ignoreBoxData(folder: string, hasFiles = false): void {
  const path = resolve(folder);
  if (basename(dirname(dirname(path))) === ".ovid") return ignoreOvidFolder(path);
  const all = [...boxNames, "files", ignoreFileName];
  const found = unlessThrown(() => namesIn(folder)) ?? [];
  const isShared = found.some((name) => !all.includes(name));
  // A .gitignore that is there already is the user's own, or has its rule.
  const isOwnFile = !isShared && !found.includes(ignoreFileName);
  const names = [
    ...boxNames,
    ...hasFiles || !isShared ? ["files"] : [],
    ...isOwnFile ? [ignoreFileName] : [],
  ];
  addIgnoreRules(folder, names.map(ruleFor));
}
