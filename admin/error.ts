// The errors of running a grid.

import { OvidError } from "../core/error.ts";
import { validateOptions } from "../core/text/option_table.ts";

/**
 * The `code` of an {@linkcode OvidError} from loading a grid, starting a box, a change, backup, restore or keys. Stored data have
 * further codes, such as `journal.corrupt`.
 */
export type GridErrorCode =
  /** The grid file cannot be read. */
  | "grid.unreadable"
  /** The grid has mistakes, which the message lists, or lacks what the call needs. */
  | "grid.invalid"
  /** An argument or option has a value that cannot be used. */
  | "option.invalid"
  /** No box of the grid has data, and it is not said to be new. */
  | "start.needs_new"
  /** A box lacks something outside its grid, such as a database or a variable. A later start may succeed. */
  | "start.failed"
  /** The data folder is that of another box. */
  | "start.foreign_data"
  /** A file that the grid's "security" names cannot be read. */
  | "keys.unreadable"
  /** Others would refuse a certificate. */
  | "keys.unusable"
  /** Certificates cannot be signed or written. */
  | "keys.failed"
  /** The folder that was to be written is there already. */
  | "folder.exists"
  /** A change has left the data in the folder of an earlier grid file, and that folder is gone. */
  | "folder.missing"
  /** The folder cannot be made. */
  | "folder.unwritable"
  /** A running grid cannot be changed in that way. The message says how to do it all the same. */
  | "apply.unsupported"
  /** The change would delete data, and was not allowed to. */
  | "apply.deletes_data"
  /** The change has failed in the simulator. */
  | "apply.rehearsal_failed"
  /** The change was not confirmed. */
  | "apply.declined"
  /** Boxes that the change needs do not answer. It has not begun. */
  | "apply.unreachable"
  /** A box does not let this client change the grid. */
  | "apply.forbidden"
  /** A box lacks the code of the new grid, or cannot run that for another reason. */
  | "apply.unprepared"
  /** The boxes run another grid, or another change has won. */
  | "apply.conflict"
  /** The time is over, and the change is under way, or may be. The boxes go on with it. */
  | "apply.unfinished"
  /** A box has not sent its data. */
  | "backup.failed"
  /** A backup is written, but lacks rows that no box could read. */
  | "backup.incomplete"
  /** A file of a backup is missing or has changed. */
  | "backup.damaged"
  /** Some agent may still hold its activities. */
  | "release.failed"
  /** A backup cannot be read, or does not fit the grid. */
  | "restore.unfit"
  /** A backup has no point of that time. */
  | "restore.no_point"
  /** A backup lacks data, and no option has accepted that. */
  | "restore.incomplete"
  /** A backup lacks the data of a majority of a group. */
  | "restore.no_majority";

export function gridError(code: GridErrorCode, message: string): OvidError {
  return new OvidError(code, message);
}

/** The error for an argument or an option. `found` is its value as the message shows it. */
export function optionError(found: unknown, option: string, expected: string): OvidError {
  return gridError("option.invalid", `Cannot use ${found} for ${option}, expected ${expected}`);
}

export function hasCode(error: unknown, code: GridErrorCode): boolean {
  return error instanceof OvidError && error.code === code;
}

/** @throws {OvidError} `option.invalid` for an unknown option. */
export function requireGridOptions(
  act: string,
  options: unknown,
  table: Record<string, unknown>,
): void {
  const problem = validateOptions(options, table);
  if (problem !== undefined) throw gridError("option.invalid", `Cannot ${act}: ${problem}`);
}
