// Tells damage to a store from trouble of its machine, which no salvage would mend. `node:sqlite` of Deno gives only the
// text of an error.

import { dirname } from "@std/path";
import { OvidError } from "../../core/error.ts";
import { fullCause, storeError, unavailableError } from "../../core/store.ts";
import { exists, ifThere } from "../if_there.ts";

/** How the errors begin that say nothing about the content of a file, and what to do about each. */
const remedies = Object.entries({
  "unable to open": "Check its permissions, and the limit of open files",
  "database is locked": "End the other process that has it open",
  "locking protocol": "End the other process that has it open",
  "out of memory": "Give the box more memory",
  "database or disk is full": "Free some room",
});

/** The error for a failed read. An unknown failure counts as damage: a bad sector gives only "disk I/O error". */
export function readError(path: string, why: string, cause?: unknown): OvidError {
  const remedy = remedyOf(why) ?? readOnlyRemedyOf(path, why);
  return remedy ? unavailableError(path, `${why}. ${remedy}`, cause) : storeError(path, why, cause);
}

/** The error for a transaction that SQLite has not written. */
export function writeError(path: string, why: string): OvidError {
  if (isFileFault(why)) return readError(path, why);
  const options = why.endsWith("disk is full") ? { cause: fullCause } : {};
  return new OvidError("store.refused", `Cannot write to the store "${path}": ${why}`, options);
}

/** The error for a file that has been deleted or emptied; undefined for any other. */
export function vanishedError(path: string): OvidError | undefined {
  try {
    return Deno.statSync(path).size === 0 ? storeError(path, "it is empty") : undefined;
  } catch (error) {
    // SQLite reports other trouble when it uses the file.
    return error instanceof Deno.errors.NotFound ? storeError(path, "it is missing") : undefined;
  }
}

/** Whether a write has failed because the file is damaged or read-only, so that its connection need not try again. */
export const isFileFault = (why: string): boolean =>
  remedyOf(why) === undefined && (/malformed|not a database|no such (table|column)/.test(why) ||
    // A wrong bit in the file's header or schema gives these.
    /file format|readonly database|constraint|columns but|datatype mismatch/.test(why));

const remedyOf = (why: string): string | undefined =>
  remedies.find(([start]) => why.startsWith(start))?.[1];

/** SQLite also calls a writable file read-only, if its header has a wrong bit. */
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
