// Reads a store in batches for code that asks for one row after the other. A command that goes through
// all entities then costs a bulk scan, and still gets the error of each damaged row alone.

import { countBefore } from "../../core/data/binary_search.ts";
import {
  isStoreError,
  type StoredRow,
  type StoreReader,
  type StoreView,
  type Table,
  usualBatch,
} from "../../core/store.ts";

/** All rows of a table from `from` through the last of them. A value is null if its row must be read alone. */
interface Batch {
  readonly from: string;
  readonly rows: readonly StoredRow[];
  /** The index of the row that was read last. */
  at: number;
  /** How many rows it has served. The next batch has twice as many, so random reads waste little. */
  hits: number;
}

/** Wraps the view of a store so that it reads ahead while the keys ascend. */
export function readingAhead(view: StoreView): StoreView {
  const batches = new Map<string, Batch>();
  return {
    get(table, key) {
      // An entity has several kinds of rows in the index, and each kind ascends on its own.
      const range = table === "indexed" ? key.slice(0, key.indexOf(" ") + 1) : table;
      let batch = batches.get(range);
      let value = batch === undefined ? beyond : valueIn(batch, key);
      if (value === beyond) {
        const count = Math.min(2 * (batch?.hits ?? 0), usualBatch.rows);
        batches.set(range, batch = readBatch(view, table, key, count));
        value = valueIn(batch, key);
      }
      return value === null || value === beyond ? view.get(table, key) : value;
    },
    keys: (table, from, limit, range) => view.keys(table, from, limit, range),
    rows: (table, from, most) => view.rows(table, from, most),
    close: () => view.close(),
  };
}

const beyond = Symbol("the key is outside of the batch");

function valueIn(batch: Batch, key: string): string | null | undefined | typeof beyond {
  const { rows, from } = batch;
  if (rows[batch.at]?.[0] !== key) {
    const at = rows[batch.at + 1]?.[0] === key
      ? batch.at + 1
      : countBefore(rows.length, (index) => (rows[index]?.[0] ?? "") < key);
    if (at === rows.length || (at === 0 && key < from)) return beyond;
    batch.at = at;
    batch.hits++;
  }
  const row = rows[batch.at];
  return row?.[0] === key ? row[1] : undefined;
}

/** Reads a batch. With a `count` of 0, at the end of the table or near damage, it says to read the row alone. */
function readBatch(view: StoreReader, table: Table, from: string, count: number): Batch {
  try {
    const rows = count === 0 ? [] : view.rows(table, from, { ...usualBatch, rows: count });
    if (rows.length > 0) return { from, rows, at: 0, hits: 1 };
  } catch (error) {
    if (!isStoreError(error)) throw error;
  }
  return { from, rows: [[from, null]], at: 0, hits: 1 };
}
