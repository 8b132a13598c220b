// Batches of a store's rows, for a scan that looks at each row several times. Any other read goes to
// the store.

import {
  type BatchSize,
  isStoreError,
  type ScanBound,
  type StoreReader,
  type Table,
} from "../../store.ts";

export type RowPlace = readonly [table: Table, key: string];

/** All rows of a table from `from` to `last`; to the table's end if that is undefined. */
interface Batch {
  readonly table: Table;
  readonly from: string;
  readonly last: string | undefined;
  /** The rows' values by key; null for a lost row. */
  readonly values: ReadonlyMap<string, string | null>;
}

export class ReadAhead {
  readonly #store: StoreReader;
  readonly #batches: Batch[] = [];

  constructor(store: StoreReader, starts: readonly RowPlace[], most: BatchSize) {
    this.#store = store;
    try {
      for (const [table, from] of starts) {
        const rows = store.rows(table, from, most);
        this.#batches.push({ table, from, last: rows.at(-1)?.[0], values: new Map(rows) });
      }
    } catch (error) {
      // `get` reports a damaged row, and still reads those beside it.
      if (!isStoreError(error)) throw error;
    }
  }

  get(table: Table, key: string): string | undefined {
    for (const batch of this.#batches) {
      if (batch.table !== table) continue;
      const value = batch.values.get(key);
      if (value === null) break;
      if (value !== undefined) return value;
      if (key >= batch.from && key <= (batch.last ?? key)) return undefined;
    }
    return this.#store.get(table, key);
  }

  keys(table: Table, from: string, limit: number, range?: ScanBound): string[] {
    const batch = this.#batches.find((each) => each.table === table && each.from === from);
    if (batch !== undefined && range === undefined && batch.values.size === limit) {
      return [...batch.values.keys()];
    }
    return this.#store.keys(table, from, limit, range);
  }
}
