// Says which grid the data of a box belong to, and which version of it the box has run last. A grid file cannot tell: it
// may have been edited, renamed or replaced since.

import { join } from "@std/path";
import type { GridVersion } from "../../core/grid/change.ts";
import type { GridId } from "../../core/grid/grid_id.ts";
import { readChecked, writeChecked } from "./checked_file.ts";

/** Its name, beside the journal. */
export const fileName = "grid";

/** The addresses of some boxes, by their names. */
export type Addresses = { readonly [box: string]: string };

/** A start of a box without a journal: its first one, or one after the loss of its disk. Backups tell disks apart by it. */
export interface EmptyStart {
  readonly id: string;
  /** By the time of day. */
  readonly at: number;
  /** The agents that began without data. Undefined for all of the box, until a change can bring others with theirs. */
  readonly agents?: readonly string[];
}

export interface GridRecord extends GridId {
  /** Undefined if the data come from a restore, or from release 0.2.0 or earlier. */
  readonly emptyStart?: EmptyStart | undefined;
  /** The agents of the grid that keep the rules of release 0.1.0 by default; undefined until data or another box tell. */
  readonly legacyAgents?: readonly string[] | undefined;
  /** The boxes of the grid when this one was last linked to all of them; undefined if it never was. */
  readonly met?: readonly string[] | undefined;
  /**
   * Whether the box has begun again on an empty disk, and has taken part in no change since. The grid may know nothing of
   * its data, so a change that it has missed does not delete them.
   */
  readonly hasOwnPast?: boolean | undefined;
  /** What the box has run last. During a change, that is the version before it. */
  readonly number: number;
  readonly version: GridVersion;
  /** The addresses that the box was started with, and those that it has found out. Only those that are not the default. */
  readonly addresses?: { readonly given: Addresses; readonly learned: Addresses } | undefined;
}

/**
 * The record in the journal `folder`; undefined if no box has started there, or only one of a release without ids.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readGridRecord(folder: string): GridRecord | undefined {
  const advice = "Delete it, and start the box from the file that its grid runs";
  const body = readChecked("grid", join(folder, fileName), advice);
  return body === undefined ? undefined : JSON.parse(body);
}

export function writeGridRecord(folder: string, record: GridRecord): void {
  // The attrs in a grid file may be secrets.
  writeChecked("grid", join(folder, fileName), `${JSON.stringify(record)}\n`, { mode: 0o600 });
}
