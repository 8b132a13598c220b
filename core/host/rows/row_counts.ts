// Counts the rows that have certain key prefixes. The counts are only in memory, so a release that
// does not maintain them cannot leave wrong ones in a store.
//
// After a start, a scan counts the existing rows in batches. Meanwhile a change counts only if it is
// behind the cursor, since the scan will see the others.

import { keyAfter, type StoreReader, type Table } from "../../store.ts";

interface Counter {
  readonly prefix: string;
  /** How many rows with the prefix are below `cursor`. */
  count: number;
  /** Undefined once the scan has passed all rows with the prefix. */
  cursor: string | undefined;
}

export class RowCounts {
  readonly #table: Table;
  readonly #counters: readonly Counter[];

  /** @param isEmpty Whether the table is known to have no such rows, which saves the scan. */
  constructor(table: Table, prefixes: readonly string[], isEmpty: boolean) {
    this.#table = table;
    this.#counters = prefixes.map((prefix) => (
      { prefix, count: 0, cursor: isEmpty ? undefined : prefix }
    ));
  }

  get isComplete(): boolean {
    return this.#counters.every(({ cursor }) => cursor === undefined);
  }

  /** The count for each prefix, in their order. It is a lower bound until `isComplete`. */
  get counts(): number[] {
    return this.#counters.map(({ count }) => count);
  }

  /** Notes that a new row was inserted (1), or that an existing one was deleted (-1). */
  note(key: string, change: 1 | -1): void {
    for (const counter of this.#counters) {
      const { prefix, cursor } = counter;
      if (key.startsWith(prefix) && (cursor === undefined || key < cursor)) counter.count += change;
    }
  }

  /** Counts up to `limit` further rows. */
  scan(rows: StoreReader, limit: number): void {
    let left = limit;
    for (const counter of this.#counters) {
      const { prefix, cursor } = counter;
      if (cursor === undefined || left === 0) continue;
      const keys = rows.keys(this.#table, cursor, left).filter((key) => key.startsWith(prefix));
      const last = keys[left - 1];
      counter.cursor = last === undefined ? undefined : keyAfter(last);
      counter.count += keys.length;
      left -= keys.length;
    }
  }
}
