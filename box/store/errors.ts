// Tells damage to a store from problems of the machine, which no salvage would fix. Errors are
// matched by their messages, since Deno's `node:sqlite` gives nothing else.

import { dirname } from "@std/path";
import { isStackOverflow, OvidError } from "../../core/error.ts";
import { fullCause, storeError, unavailableError } from "../../core/store.ts";
import { exists, ifThere } from "../if_there.ts";

/** The message prefixes of errors that do not imply a damaged file, each with its remedy. */
const remedies = Object.entries({
  "unable to open": "Check its permissions, and the limit of open files",
  "database is locked": "End the other process that has it open",
  "locking protocol": "End the other process that has it open",
  "out of memory": "Give the box more memory",
  "database or disk is full": "Free some room",
});

/** The error for a failed read. An unknown failure counts as damage: a bad sector gives only "disk I/O error". */
export function readError(path: string, why: string, cause?: unknown): OvidError {
  // A handler's deep recursion says nothing about the store.
  if (isStackOverflow(cause)) throw cause;
  const remedy = remedyOf(why) ?? readOnlyRemedyOf(path, why);
  return remedy ? unavailableError(path, `${why}. ${remedy}`, cause) : storeError(path, why, cause);
}

/** The error for a transaction that SQLite has not written. */
export function writeError(path: string, why: string): OvidError {
  if (isFileFault(why)) return readError(path, why);
  const options = why.endsWith("disk is full") ? { cause: fullCause } : {};
  return new OvidError("store.refused", `Cannot write to the store "${path}": ${why}`, options);
}

/** The error for a store file that has been deleted or emptied; otherwise undefined. */
export function vanishedError(path: string): OvidError | undefined {
  try {
    return Deno.statSync(path).size === 0 ? storeError(path, "it is empty") : undefined;
  } catch (error) {
    // SQLite reports other trouble when it uses the file.
    return error instanceof Deno.errors.NotFound ? storeError(path, "it is missing") : undefined;
  }
}

/** Whether a write failed because the file is damaged or read-only, so a retry is pointless. */
export const isFileFault = (why: string): boolean =>
  remedyOf(why) === undefined && (/malformed|not a database|no such (table|column)/.test(why) ||
    // A flipped bit in the file's header or schema causes these errors.
    /file format|readonly database|constraint|columns but|datatype mismatch/.test(why) ||
    // Damage to the tables of an index causes these.
    /^fts5: corrupt|^duplicate column name|has no column named/.test(why));

const remedyOf = (why: string): string | undefined =>
  remedies.find(([start]) => why.startsWith(start))?.[1];

/** The remedy if the store really is read-only. A damaged header causes the same error. */
function readOnlyRemedyOf(path: string, why: string): string | undefined {
  if (!why.startsWith("attempt to write a readonly")) return undefined;
  try {
    for (const file of [`${path}-wal`, `${path}-shm`, path]) {
      ifThere(() => Deno.openSync(file, { write: true }).close());
    }
    // SQLite must be able to create its log.
    if (!exists(`${path}-shm`)) Deno.removeSync(Deno.makeTempFileSync({ dir: dirname(path) }));
  } catch {
    return "Let the box's user write to it, to its files -wal and -shm, and to its folder";
  }
}
