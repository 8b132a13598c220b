// What a handover takes from an agent that goes on serving: its stored state at one moment, and every record since.

import { Capture } from "../../data/capture.ts";
import { isAttrsRecord } from "../records/recorded_attrs.ts";

/** How many characters of records may follow a small state. A larger one allows as many more as it has itself. */
export const tapLengthMin = 64 * 1024 * 1024;

export class Tap {
  readonly state: Capture;
  /** Those that the handover has not taken yet, oldest first. */
  readonly records: string[] = [];
  /** How many more characters of records it takes. Below 0 it is spent, and a new one has less to copy. */
  room = tapLengthMin;

  constructor(stored: unknown) {
    this.state = new Capture(stored);
  }

  add(record: string): void {
    // The head of a text has the attrs, and a target of an earlier release could not read this record.
    if (isAttrsRecord(record)) return;
    this.room -= record.length;
    if (this.room >= 0) this.records.push(record);
  }
}
