// What a handover takes from an agent that goes on serving: its stored state at one moment, and every record since.

import { Capture } from "../../data/capture.ts";
import { isAttrsRecord } from "../records/recorded_attrs.ts";

/** How many characters of records may follow a small state. A larger one allows as many more as it has itself. */
export const tapLengthMin = 64 * 1024 * 1024;

const rowsAtOnce = 256;

export class Tap {
  readonly state: Capture;
  /** Those that the handover has not taken yet, oldest first. */
  readonly records: string[] = [];
  /** How many more characters of records it takes. Below 0 it is spent, and a new one has less to copy. */
  room = tapLengthMin;

  readonly #rows: Iterable<string>;

  /** @param rows The records for the rows of a ledger, which `stored` lacks. */
  constructor(stored: unknown, rows: Iterable<string> = []) {
    this.state = new Capture(stored);
    this.#rows = rows;
  }

  /** Adds the rows, and pauses. Each replaces what the records before it have made of that row. */
  *addRows(): Generator<void, void> {
    for (const row of this.#rows) if (this.records.push(row) % rowsAtOnce === 0) yield;
  }

  add(record: string): void {
    // The head of a text has the attrs, and a target of an earlier release could not read this record.
    if (isAttrsRecord(record)) return;
    this.room -= record.length;
    if (this.room >= 0) this.records.push(record);
  }
}
