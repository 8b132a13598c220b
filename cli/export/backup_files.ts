// Recognizes backups among the files of a project. A backup's folder can have any name, and Docker
// reads no ignore file below the top folder, so the rules match the names of the files inside.
// Those names are the same in all releases, and while a backup is being written.

import { basename, dirname, globToRegExp, join } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { foldersAbove } from "../../box/if_there.ts";

/**
 * These name single files, since a rule for every folder `journal` could exclude one of the user's.
 */
const journalPatterns = [
  "agents.json",
  "grid",
  "journal-[0-9]*",
  "snapshot-[0-9]*",
  "store-*.sqlite*",
]
  .map((name) => `**/*[_:][0-9]*/journal/${name}`);
const chainPattern = "**/chain-[0-9]*T[0-9]*Z*";

/** Lines for a .dockerignore or a .gitignore. They match each file of a backup that has data. */
export const backupRules: string = [
  "# The data in Ovid's backups, whatever their folders are called.",
  ...journalPatterns,
  chainPattern,
  "",
].join("\n");

const dataPatterns = [...journalPatterns, `${chainPattern}/*`].map((glob) => globToRegExp(glob));

/** The folder of the backup that a data file belongs to, if any. */
export function backupOf(file: string): string | undefined {
  if (!dataPatterns.some((pattern) => pattern.test(file))) return undefined;
  return foldersAbove(file)[basename(dirname(file)) === "journal" ? 2 : 1];
}

/**
 * Whether a file is one of the metadata files at the top of a backup. They hold no data, and their
 * names are too common for an ignore rule.
 */
export function isBackupMarker(file: string): boolean {
  if (!["FORMAT", "SHA256SUMS", "lock", ".gitignore"].includes(basename(file))) return false;
  const beside = (name: string) =>
    unlessThrown(() => Deno.readTextFileSync(join(dirname(file), name))) ?? "";
  return beside("FORMAT").startsWith("ovid backup ") ||
    /^\w{64} {2}\S+\d\/journal\/agents\.json$/m.test(beside("SHA256SUMS"));
}
