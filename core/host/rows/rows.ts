// A write buffer over a store. Reads see the store's rows together with the changes that are not
// flushed yet.

import { assert } from "../../error.ts";
import {
  type BatchSize,
  keyAfter,
  type RowChange,
  type ScanBound,
  type ScanEntry,
  type StoredRow,
  type StoreReader,
  type Table,
} from "../../store.ts";
import { ReadAhead, type RowPlace } from "./read_ahead.ts";
import { SortedMap } from "./sorted_map.ts";

/** The changed rows of each table. Null is a tombstone for a deleted row. */
type Changes = Map<Table, SortedMap<string | null>>;

/**
 * Lists keys as {@linkcode StoreReader.keys} does. A source that is never given a `range` need not
 * take one.
 */
export type KeySource = (from: string, limit: number, range?: ScanBound) => string[];

/**
 * How many rows a new piece of work counts as: its own, one in its queue, and one under its entity.
 */
const rowsOfWork = 3;

/** How many rows of a transaction are listed between two yields. */
export const listedAtOnce = 1024;

export class Rows implements StoreReader {
  /** How often the store was read. */
  reads = 0;
  readonly #store: StoreReader;
  readonly #onError: ((error: unknown) => void) | undefined;
  /** The changes for the next flush. */
  #next: Changes = new Map();
  /** The changes of the flush in progress; undefined between flushes. */
  #flushing: Changes | undefined;
  /** The keys in `#next` that the store has never had, so that deleting them needs no tombstone. */
  readonly #inserted = new Map<Table, Set<string>>();
  /**
   * The functions that insert the rows of new work, by the work's row key: see {@linkcode defer}.
   */
  readonly #deferred = new Map<string, () => void>();
  /** The number of rows in `#next`, plus `rowsOfWork` for each entry of `#deferred`. */
  #count = 0;
  #length = 0;
  /** Undefined outside {@linkcode withReadAhead}. */
  #readAhead: ReadAhead | undefined;

  /**
   * @param onError Called for each failed read of the store, even if the reader catches the error.
   */
  constructor(store: StoreReader, onError?: (error: unknown) => void) {
    this.#onError = onError;
    this.#store = store;
  }

  /** How many rows wait for the next flush. */
  get count(): number {
    return this.#count;
  }

  /** How many rows of one table wait for the next flush, not counting deferred work. */
  countIn(table: Table): number {
    return this.#next.get(table)?.size ?? 0;
  }

  /** About how many characters wait for the next flush. */
  get length(): number {
    return this.#length;
  }

  get(table: Table, key: string): string | undefined {
    if (table === "work") this.undefer(key)?.();
    const changed = this.#changed(table, key);
    if (changed !== undefined) return changed ?? undefined;
    if (this.#readAhead === undefined) this.reads++;
    try {
      return (this.#readAhead ?? this.#store).get(table, key);
    } catch (error) {
      this.#onError?.(error);
      throw error;
    }
  }

  /**
   * Reads a batch of rows from each of these places, and runs `act`, in which `get` and `keys` find
   * them in memory. A call within `act` reads no further batches.
   */
  withReadAhead<T>(starts: readonly RowPlace[], most: BatchSize, act: () => T): T {
    if (starts.length === 0 || this.#readAhead !== undefined) return act();
    this.#readAhead = new ReadAhead(this.#store, starts, most);
    try {
      return act();
    } finally {
      this.#readAhead = undefined;
    }
  }

  /** Runs any other read of the store, and reports its failure as that of a row. */
  reading<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      this.#onError?.(error);
      throw error;
    }
  }

  #storedKeys(table: Table, from: string, limit: number, range?: ScanBound): string[] {
    this.reads++;
    return this.reading(() => (this.#readAhead ?? this.#store).keys(table, from, limit, range));
  }

  keys(table: Table, from: string, limit: number, range?: ScanBound): string[] {
    const stored: KeySource = (from, limit, range) => this.#storedKeys(table, from, limit, range);
    return this.#mergedKeys(stored, table, from, limit, range);
  }

  entries(table: Table, from: string, limit: number, range: ScanBound): ScanEntry[] {
    const isChanged = (changes: Changes | undefined): boolean =>
      changes?.get(table)?.keys(from, 1, range).length === 1;
    if (this.#deferred.size === 0 && !isChanged(this.#next) && !isChanged(this.#flushing)) {
      return this.#storedEntries(table, from, limit, range);
    }
    const values = new Map<string, string | undefined>();
    const stored: KeySource = (from, limit, bound = range) =>
      this.#storedEntries(table, from, limit, bound)
        .map(([key, value]) => (values.set(key, value), key));
    return this.#mergedKeys(stored, table, from, limit, range)
      .map((key) => [key, this.#changed(table, key) ?? values.get(key)]);
  }

  #storedEntries(table: Table, from: string, limit: number, range: ScanBound): ScanEntry[] {
    const entries = this.reading(() => this.#store.entries?.(table, from, limit, range));
    if (entries !== undefined) this.reads++;
    return entries ?? this.#storedKeys(table, from, limit, range).map((key) => [key]);
  }

  #mergedKeys(
    stored: KeySource,
    table: Table,
    from: string,
    limit: number,
    range: ScanBound | undefined,
  ): string[] {
    if (table === "work" || table === "queue") this.#insertDeferred();
    const sources: KeySource[] = [
      stored,
      (from, limit, range) => this.#flushing?.get(table)?.keys(from, limit, range) ?? [],
      (from, limit, range) => this.#next.get(table)?.keys(from, limit, range) ?? [],
    ];
    return mergeKeys(sources, { from, limit, range }, (key) => this.#changed(table, key) !== null);
  }

  rows(table: Table, from: string, most: BatchSize): StoredRow[] {
    if (table === "work" || table === "queue") this.#insertDeferred();
    for (;;) {
      this.reads++;
      const stored = this.reading(() => this.#store.rows(table, from, most));
      const last = stored.at(-1)?.[0];
      const range = last === undefined ? undefined : { below: keyAfter(last) };
      const changed = [this.#flushing, this.#next]
        .map((changes) => changes?.get(table)?.keys(from, most.rows, range) ?? []);
      if (changed.every((keys) => keys.length === 0)) return stored;
      // Beyond the first `most.rows` merged keys, a source may have unread ones.
      const values = new Map(stored);
      const keys = [[...values.keys()], ...changed].reduce((a, b) => merged(a, b, undefined))
        .slice(0, most.rows);
      const rows: StoredRow[] = [];
      let length = 0;
      for (const key of keys) {
        const change = this.#changed(table, key);
        if (change === null) continue;
        const value = change ?? values.get(key) ?? null;
        rows.push([key, value]);
        if ((length += value?.length ?? 0) >= most.length) break;
      }
      if (rows.length > 0) return rows;
      from = keyAfter(keys.at(-1) ?? "");
    }
  }

  /** Whether a row has a change that the store may still lack. */
  isChanged(table: Table, key: string): boolean {
    return this.#changed(table, key) !== undefined;
  }

  /** The keys of all such rows of a table, in no order, and some of them twice. */
  changedKeys(table: Table): string[] {
    return [this.#flushing, this.#next]
      .flatMap((changes) => Array.from(changes?.get(table)?.entries() ?? [], ([key]) => key));
  }

  /** Buffers a row for the next flush. A null value deletes the row. */
  set(table: Table, key: string, value: string | null): void {
    const rows = this.#next.getOrInsertComputed(table, newTable);
    const before = rows.get(key);
    if (value === null && this.#inserted.get(table)?.delete(key)) {
      this.#count--;
      this.#length -= key.length + (before?.length ?? 0);
      return void rows.delete(key);
    }
    if (before === undefined) this.#count++;
    this.#length += key.length + (value?.length ?? 0);
    rows.set(key, value);
  }

  /** Returns a function that undoes all later calls of `set` for a row. It is valid until a flush begins. */
  undoing(table: Table, key: string): () => void {
    const before = this.#next.get(table)?.get(key);
    return () => {
      if (before !== undefined) this.set(table, key, before);
      else if (this.#next.get(table)?.delete(key)) this.#count--;
    };
  }

  /**
   * Buffers a row that does not exist yet. If the row is deleted before the next flush, as most
   * work is, the store gets neither the row nor a tombstone. So nothing else may write that row to
   * the store meanwhile.
   */
  insert(table: Table, key: string, value: string): void {
    const count = this.#count;
    this.set(table, key, value);
    if (this.#count > count) this.#inserted.getOrInsertComputed(table, () => new Set()).add(key);
  }

  /**
   * Delays `insert`, which creates the rows of new work, until those rows are read or flushed. They
   * are included in `count` meanwhile.
   */
  defer(key: string, insert: () => void): void {
    assert(!this.#deferred.has(key), "work is deferred once");
    this.#deferred.set(key, insert);
    this.#count += rowsOfWork;
  }

  /**
   * Cancels {@linkcode defer}, and returns its `insert` function; undefined if nothing is deferred
   * for this key.
   */
  undefer(key: string): (() => void) | undefined {
    const insert = this.#deferred.get(key);
    if (this.#deferred.delete(key)) this.#count -= rowsOfWork;
    return insert;
  }

  #insertDeferred(): void {
    for (const key of this.#deferred.keys()) this.undefer(key)?.();
  }

  /** Adds a row to the flush in progress. The row must not have changed since that flush began. */
  setFlushing(table: Table, key: string, value: string | null): void {
    assert(this.#flushing !== undefined, "a flush has begun");
    this.#flushing.getOrInsertComputed(table, newTable).set(key, value);
  }

  /** Moves the buffered changes into a new flush. Later changes belong to the next flush. */
  beginFlush(): void {
    assert(this.#flushing === undefined, "one flush at a time");
    this.#insertDeferred();
    const count = [...this.#next.values()].reduce((sum, rows) => sum + rows.size, 0);
    assert(count === this.#count, "each changed row is counted once");
    this.#flushing = this.#next;
    this.#next = new Map();
    this.#inserted.clear();
    this.#count = this.#length = 0;
  }

  /**
   * Returns the changes of the flush in progress. Regularly yields the amount of work done, in
   * which a row counts like one encoded character.
   */
  *transaction(): Generator<number, RowChange[]> {
    assert(this.#flushing !== undefined, "a flush has begun");
    const changes: RowChange[] = [];
    for (const [table, rows] of this.#flushing) {
      for (const [key, value] of rows.entries()) {
        if (changes.push([table, key, value]) % listedAtOnce === 0) yield listedAtOnce;
      }
    }
    return changes;
  }

  /** Drops the changes of the current flush, which the store now has. */
  endFlush(): void {
    assert(this.#flushing !== undefined, "a flush has begun");
    assert(this.#readAhead === undefined, "rows that were read ahead do not outlast a flush");
    this.#flushing = undefined;
  }

  #changed(table: Table, key: string): string | null | undefined {
    const next = this.#next.get(table)?.get(key);
    return next !== undefined ? next : this.#flushing?.get(table)?.get(key);
  }
}

const newTable = () => new SortedMap<string | null>();

const pageMax = 1024;

/**
 * Merges sorted sources of keys. Returns the first `limit` distinct keys that pass the filter
 * `counts`.
 */
export function mergeKeys(
  sources: readonly KeySource[],
  { from, limit, range }: { from: string; readonly limit: number; range?: ScanBound | undefined },
  counts?: (key: string) => boolean,
): string[] {
  const found: string[] = [];
  for (let size = limit;; size = Math.min(4 * size, Math.max(limit, pageMax))) {
    let keys: string[] = [];
    for (const source of sources) keys = merged(keys, source(from, size, range), range);
    // Only the first `size` merged keys have no gaps: beyond them, a source may have unread keys.
    for (const key of keys.slice(0, size)) {
      if ((counts?.(key) ?? true) && found.push(key) === limit) return found;
    }
    const last = keys[size - 1];
    if (last === undefined) return found;
    if (range?.isDescending) range = { ...range, below: last };
    else from = keyAfter(last);
  }
}

function merged(a: string[], b: string[], range: ScanBound | undefined): string[] {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  const keys: string[] = [];
  let inA = 0;
  let inB = 0;
  while (inA < a.length && inB < b.length) {
    const ofA = a[inA] ?? "";
    const ofB = b[inB] ?? "";
    const key = (range?.isDescending ? ofA > ofB : ofA < ofB) ? ofA : ofB;
    keys.push(key);
    if (ofA === key) inA++;
    if (ofB === key) inB++;
  }
  return keys.concat(a.slice(inA), b.slice(inB));
}
