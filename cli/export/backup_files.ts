// Recognizes backups among the files of a project. A backup can have any name, and Docker reads no ignore file below the
// top folder, so the rules go by the names inside it. Those are the same in all releases, and while a backup is written.

import { basename, dirname, globToRegExp, join } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { foldersAbove } from "../../box/if_there.ts";

/** A rule for a whole folder `journal` could take away a user's own. */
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

/** The folder of the backup whose data this file has, if any. */
export function backupOf(file: string): string | undefined {
  if (!dataPatterns.some((pattern) => pattern.test(file))) return undefined;
  return foldersAbove(file)[basename(dirname(file)) === "journal" ? 2 : 1];
}

/** Whether this is one of the files at the top of a backup. They have no data, and names too common for a rule. */
export function isBackupMarker(file: string): boolean {
  if (!["FORMAT", "SHA256SUMS", "lock", ".gitignore"].includes(basename(file))) return false;
  const beside = (name: string) =>
    unlessThrown(() => Deno.readTextFileSync(join(dirname(file), name))) ?? "";
  return beside("FORMAT").startsWith("ovid backup ") ||
    /^\w{64} {2}\S+\d\/journal\/agents\.json$/m.test(beside("SHA256SUMS"));
}
