// The rows of a store as its agent sees them: with the changes that the store does not have yet.

import { assert } from "../../error.ts";
import { type Change, keyAfter, type KeyRange, type StoreReader, type Table } from "../../store.ts";
import { SortedMap } from "./sorted_map.ts";

/** Changed rows by their tables; null for a deleted one. */
type Changes = Map<Table, SortedMap<string | null>>;

/** Lists keys as {@linkcode StoreReader.keys} does. A source that is never given a `range` need not take one. */
export type KeySource = (from: string, limit: number, range?: KeyRange) => string[];

/** A piece of work has its own row, one in its queue, and one under its entity. */
const rowsOfWork = 3;

/** How many rows of a transaction are listed between two yields. */
export const listedAtOnce = 1024;

export class Rows implements StoreReader {
  /** How often the store was read. */
  reads = 0;
  readonly #store: StoreReader;
  readonly #onError: ((error: unknown) => void) | undefined;
  /** The changes for the next flush, and those of the flush that is under way. */
  #next: Changes = new Map();
  #flushing: Changes | undefined;
  /** The rows of the next flush that the store has never had. */
  readonly #inserted = new Map<Table, Set<string>>();
  /** The functions that insert the rows of new work, by its key. */
  readonly #deferred = new Map<string, () => void>();
  /** The number of rows in `#next`, plus `rowsOfWork` for each entry of `#deferred`. */
  #count = 0;
  #length = 0;

  /** @param onError Is told of each read that fails, whatever its caller makes of the error. */
  constructor(store: StoreReader, onError?: (error: unknown) => void) {
    this.#onError = onError;
    this.#store = store;
  }

  /** How many rows wait for the next flush. */
  get count(): number {
    return this.#count;
  }

  /** How many of those are in a table, without deferred work. */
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
    this.reads++;
    try {
      return this.#store.get(table, key);
    } catch (error) {
      this.#onError?.(error);
      throw error;
    }
  }

  #storedKeys(table: Table, from: string, limit: number, range?: KeyRange): string[] {
    this.reads++;
    try {
      return this.#store.keys(table, from, limit, range);
    } catch (error) {
      this.#onError?.(error);
      throw error;
    }
  }

  keys(table: Table, from: string, limit: number, range?: KeyRange): string[] {
    if (table === "work" || table === "queue") this.#insertDeferred();
    const sources: KeySource[] = [
      (from, limit, range) => this.#storedKeys(table, from, limit, range),
      (from, limit, range) => this.#flushing?.get(table)?.keys(from, limit, range) ?? [],
      (from, limit, range) => this.#next.get(table)?.keys(from, limit, range) ?? [],
    ];
    return mergeKeys(sources, { from, limit, range }, (key) => this.#changed(table, key) !== null);
  }

  /** Changes a row for the next flush. */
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

  /**
   * Sets a row that does not exist. If it is deleted before the next flush, as most work is, the store never sees it. So
   * nothing else may write that row to the store meanwhile.
   */
  insert(table: Table, key: string, value: string): void {
    const count = this.#count;
    this.set(table, key, value);
    if (this.#count > count) this.#inserted.getOrInsertComputed(table, () => new Set()).add(key);
  }

  /** Makes the rows of new work only when they are read or flushed. They count as changed meanwhile. */
  defer(key: string, insert: () => void): void {
    assert(!this.#deferred.has(key), "work is deferred once");
    this.#deferred.set(key, insert);
    this.#count += rowsOfWork;
  }

  /** Cancels {@linkcode defer}, and returns its `insert`; undefined if that has run. */
  undefer(key: string): (() => void) | undefined {
    const insert = this.#deferred.get(key);
    if (this.#deferred.delete(key)) this.#count -= rowsOfWork;
    return insert;
  }

  #insertDeferred(): void {
    for (const key of this.#deferred.keys()) this.undefer(key)?.();
  }

  /** Changes a row for the flush that has begun. It must not have changed since that began. */
  setFlushing(table: Table, key: string, value: string | null): void {
    assert(this.#flushing !== undefined, "a flush has begun");
    this.#flushing.getOrInsertComputed(table, newTable).set(key, value);
  }

  /** Later changes belong to the next flush. */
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

  /** The changes of the flush that has begun. It yields its work, one character for a row. */
  *transaction(): Generator<number, Change[]> {
    const changes: Change[] = [];
    for (const [table, rows] of this.#flushing ?? []) {
      for (const [key, value] of rows.entries()) {
        if (changes.push([table, key, value]) % listedAtOnce === 0) yield listedAtOnce;
      }
    }
    return changes;
  }

  /** Drops the changes of the current flush, which the store now has. */
  endFlush(): void {
    assert(this.#flushing !== undefined, "a flush has begun");
    this.#flushing = undefined;
  }

  #changed(table: Table, key: string): string | null | undefined {
    const next = this.#next.get(table)?.get(key);
    return next !== undefined ? next : this.#flushing?.get(table)?.get(key);
  }
}

const newTable = () => new SortedMap<string | null>();

const pageMax = 1024;

/** The first keys of all sources that count, each once. */
export function mergeKeys(
  sources: readonly KeySource[],
  { from, limit, range }: { from: string; readonly limit: number; range?: KeyRange | undefined },
  counts?: (key: string) => boolean,
): string[] {
  const found: string[] = [];
  for (let size = limit;; size = Math.min(4 * size, Math.max(limit, pageMax))) {
    let keys: string[] = [];
    for (const source of sources) keys = merged(keys, source(from, size, range), range);
    // Beyond so many keys, a source may have some that were not read.
    for (const key of keys.slice(0, size)) {
      if ((counts?.(key) ?? true) && found.push(key) === limit) return found;
    }
    const last = keys[size - 1];
    if (last === undefined) return found;
    if (range?.isDescending) range = { ...range, below: last };
    else from = keyAfter(last);
  }
}

function merged(a: string[], b: string[], range: KeyRange | undefined): string[] {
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
