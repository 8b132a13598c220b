// The latest records of an agent, in memory. A copy of its rows needs those since its last chunk: see stream.ts.

import { assert } from "../../error.ts";

/** A reader that falls further behind than this many characters has to begin again. */
export const pinnedLengthMax = 32 * 1024 * 1024;

/** What a record takes in memory beside its text, in characters. */
const overhead = 40;

export class RecordLog {
  #base: number;
  readonly #keptLength: number;
  #records: string[] = [];
  #length = 0;
  /** The length at which the log is next truncated. That takes linear time, so it is done in batches. */
  #cutAt = 0;
  /** For each reader, the position after which it needs the records. None is below `#base`; another replica's may be beyond `end`. */
  readonly #pins = new Map<string, number>();

  /** @param keptLength How many characters stay without a pin, for a reader that switches over from another replica. */
  constructor(position: number, keptLength: number) {
    this.#base = position;
    this.#keptLength = keptLength;
  }

  /** The position before the first record. */
  get base(): number {
    return this.#base;
  }

  get end(): number {
    return this.#base + this.#records.length;
  }

  /** Keeps the records after `position` for a reader, up to {@linkcode pinnedLengthMax}. */
  pin(reader: string, position: number): void {
    if (position >= this.#base) this.#pins.set(reader, position);
    else this.unpin(reader);
  }

  unpin(reader: string): void {
    this.#pins.delete(reader);
  }

  add(record: string): void {
    this.#records.push(record);
    this.#length += record.length + overhead;
    if (this.#length > this.#cutAt) this.#cut();
  }

  /** The record that follows a position; undefined if the log does not have it. */
  after(position: number): string | undefined {
    return this.#records[position - this.#base];
  }

  #cut(): void {
    const pinned = Math.min(...this.#pins.values());
    assert(pinned >= this.#base, "the log has the records of each pin");
    let count = 0;
    for (const { length } of this.#records) {
      if (this.#length <= (this.#base + count < pinned ? this.#keptLength : pinnedLengthMax)) break;
      this.#length -= length + overhead;
      count++;
    }
    if (count > 0) this.#records = this.#records.slice(count);
    this.#base += count;
    this.#cutAt = 1.25 * this.#length;
    for (const [reader, position] of this.#pins) {
      if (position < this.#base) this.#pins.delete(reader);
    }
  }
}
