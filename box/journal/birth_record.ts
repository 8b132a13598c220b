// Records how a data folder came to be a part of its grid. agents/birth.ts has the rule.

import { join } from "@std/path";
import { readChecked, writeChecked } from "./checked_file.ts";
import { makeFolderDurably } from "./replace_file.ts";
import { ownerOnly } from "../owner_only.ts";

/** The name of the record's file in the journal's folder. */
export const birthFileName = "birth";

export interface BirthRecord {
  /** The id of the disk. */
  readonly disk: string;
  /** The id of each box's disk at the grid's birth, if this box took part in it. */
  readonly roster?: { readonly [box: string]: string };
  /** The id of the grid, once the box has stopped waiting and has a journal. */
  readonly gridId?: string;
  /** The replicas that may begin their groups on this disk, while the grid has this version number. */
  readonly begins?: { readonly number: number; readonly replicas: readonly string[] } | undefined;
}

/**
 * Reads the record in the journal `folder`, if it has one.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readBirthRecord(folder: string): BirthRecord | undefined {
  const body = readChecked("birth", join(folder, birthFileName), "Delete it");
  return body === undefined ? undefined : JSON.parse(body);
}

/** Writes the record, and creates the journal `folder` if it is missing. */
export function writeBirthRecord(folder: string, record: BirthRecord): void {
  makeFolderDurably(folder, { mode: ownerOnly.folder });
  writeChecked("birth", join(folder, birthFileName), `${JSON.stringify(record)}\n`);
}
