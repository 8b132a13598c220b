// Verifies all the small files in a journal's folder.

import { readBirthRecord } from "./birth_record.ts";
import type { Unchecked } from "./checked_file.ts";
import { readGridRecord } from "./grid_record.ts";
import { readWriters } from "./manifest_file.ts";
import { readRestored } from "./origin.ts";
import { readEntered } from "./version.ts";

/** @throws {OvidError} `journal.corrupt` or `format.newer` if a small file of the journal `folder` cannot be read. */
export function verifySmallFiles(folder: string, unchecked?: Unchecked): void {
  readWriters(folder);
  for (const read of [readRestored, readEntered]) read(folder, unchecked);
  readGridRecord(folder);
  readBirthRecord(folder);
}
