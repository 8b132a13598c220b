// Saves a store from reading rows that do not exist, as for new idempotency keys and new entities.
// A table with many misses gets a Bloom filter of its keys, filled by a scan that the misses
// advance.
//
// A complete filter has every key of its table:
//
//   1. A filter is made only between transactions, so its scan finds the keys of all earlier ones.
//   2. A later transaction adds its keys before it can commit. That holds whether it commits or fails.
//   3. A store clears its filters when it closes its file, which may then be replaced.

import { assert } from "../../core/error.ts";
import {
  isStoreError,
  keyAfter,
  type RowChange,
  type StoreReader,
  type Table,
} from "../../core/store.ts";
import { BloomFilter } from "./bloom_filter.ts";

export interface FilterLimits {
  /** How many misses a table needs before it gets a filter. */
  readonly missesMin: number;
  /** The scan reads `keysPerScan` keys once in this many misses. */
  readonly missesPerScan: number;
  readonly keysPerScan: number;
  /** The range of a filter's capacity, in keys of two bytes each. A larger table has no filter. */
  readonly capacityMin: number;
  readonly capacityMax: number;
}

const filterLimits: FilterLimits = {
  missesMin: 1024,
  missesPerScan: 16,
  keysPerScan: 256,
  capacityMin: 1 << 16,
  capacityMax: 1 << 22,
};

interface TableFilter {
  misses: number;
  /** The capacity of the latest or the next filter; 0 if the table gets none. */
  capacity: number;
  keys?: BloomFilter;
  /** Where the scan resumes; undefined once `keys` is complete. */
  from: string | undefined;
}

export class KeyFilters {
  readonly #limits: FilterLimits;
  readonly #tables = new Map<Table, TableFilter>();
  /** How many transactions are under way. */
  #writes = 0;

  constructor(limits: FilterLimits = filterLimits) {
    this.#limits = limits;
  }

  /** The result of `reader.get`, which is not called for most absent keys. */
  get(reader: StoreReader, table: Table, key: string): string | undefined {
    const filter = this.#tables.get(table);
    if (filter?.keys !== undefined && filter.from === undefined) {
      return filter.keys.mayHave(key) ? reader.get(table, key) : undefined;
    }
    const value = reader.get(table, key);
    if (value === undefined) this.#countMiss(reader, table);
    return value;
  }

  /** Whether a transaction has begun and not ended. */
  get isWriting(): boolean {
    return this.#writes > 0;
  }

  /** Call before a transaction, which must {@linkcode add} all its changes before it commits. */
  beginWrite(): void {
    this.#writes++;
  }

  add(changes: readonly RowChange[]): void {
    for (const [table, key, value] of changes) {
      const filter = this.#tables.get(table);
      if (value === null || filter?.keys === undefined) continue;
      filter.keys.add(key);
      // Grow the filter during the transaction: an overfull one stays in use, and would give many
      // false positives.
      this.#growIfOverfull(table, filter);
    }
  }

  /** Call when a transaction has committed or failed, and readers can see its outcome. */
  endWrite(): void {
    assert(this.#writes-- > 0, "a transaction ends once, and only after it has begun");
  }

  clear(): void {
    this.#tables.clear();
  }

  #countMiss(reader: StoreReader, table: Table): void {
    const { missesMin, missesPerScan, keysPerScan, capacityMin } = this.#limits;
    const filter = this.#tables.get(table) ?? this.#reset(table, capacityMin);
    if (++filter.misses < missesMin || filter.misses % missesPerScan !== 0) return;
    if (filter.capacity === 0 || (filter.keys === undefined && this.isWriting)) return;
    assert(filter.from !== undefined, "only an incomplete filter is scanned");
    assert(
      filter.keys !== undefined || filter.from === "",
      "a new filter is scanned from the start",
    );
    filter.keys ??= new BloomFilter(filter.capacity);
    try {
      const page = reader.keys(table, filter.from, keysPerScan);
      for (const key of page) filter.keys.add(key);
      const last = page[keysPerScan - 1];
      filter.from = last === undefined ? undefined : keyAfter(last);
      this.#growIfOverfull(table, filter);
    } catch (error) {
      if (!isStoreError(error)) throw error;
      // Damage to other rows must not fail this read. Their own reads and the scrub report it.
      this.#reset(table, 0);
    }
  }

  /**
   * Grows an overfull filter. At the size limit, a complete filter is rebuilt, since it may be full
   * of deleted keys. If the scan itself overfills the filter, the table gets none.
   */
  #growIfOverfull(table: Table, filter: TableFilter): void {
    if (!filter.keys?.isOverfull) return;
    const { capacityMax } = this.#limits;
    if (filter.capacity < capacityMax) {
      filter.capacity = Math.min(4 * filter.capacity, capacityMax);
      filter.keys = new BloomFilter(filter.capacity, filter.keys);
    } else this.#reset(table, filter.from === undefined ? capacityMax : 0);
  }

  #reset(table: Table, capacity: number): TableFilter {
    const filter = { misses: 0, capacity, from: "" };
    this.#tables.set(table, filter);
    return filter;
  }
}
