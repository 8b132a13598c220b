// The encoded rows of one entity during one step. A step pays only for the rows that it touches: a
// large deletion just marks its range of keys as dead. Reads skip dead keys, and purge.ts deletes
// them later.

import { type RowId, rowLimits } from "../../contract/rows.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import type { ScanEntry } from "../../store.ts";
import type { Interval } from "../../store_index.ts";
import {
  type CollectionHead,
  formatHead,
  type Head,
  keysOf,
  parseHead,
  usualSegmentSize,
} from "../records/owned_head.ts";
import { hasKey, partsOutside, successorOf, withRange } from "../records/intervals.ts";
import type { OwnedTable } from "./owned_table.ts";
import { endPosition, Segments } from "./segments.ts";
import { TouchedRows } from "./touched_rows.ts";
import type { RowSizes } from "../store/rules.ts";

const usualRowSizes: RowSizes = { deleted: 100, segment: usualSegmentSize, purged: 256 };

export const allPositions: Interval = ["", endPosition];

export class EntityRows {
  /** About how many characters the rows have gained. It is negative if they have lost some. */
  growth = 0;
  readonly touched: TouchedRows = new TouchedRows();
  readonly #table: OwnedTable;
  readonly #sizes: RowSizes;
  readonly #head: Head;
  /** The text of the entity's head (../records/owned_head.ts) in the table; null if it has none. */
  #stored: string | null;
  #isChanged = false;
  /**
   * An error that the table has thrown, possibly in the middle of a change. The step must then
   * fail, even if its handler catches the error.
   */
  #interruption: { readonly error: unknown } | undefined;

  constructor(table: OwnedTable, sizes: RowSizes = usualRowSizes) {
    const text = table.get("");
    const guarded = <T>(act: () => T): T => {
      try {
        return act();
      } catch (error) {
        this.#interruption = { error };
        throw error;
      }
    };
    this.#table = {
      get: (key) => guarded(() => table.get(key)),
      keys: (...given) => guarded(() => table.keys(...given)),
      entries: (...given) => guarded(() => table.entries(...given)),
      set: (key, text) => guarded(() => table.set(key, text)),
    };
    this.#sizes = sizes;
    this.#head = parseHead(text);
    this.#stored = text ?? null;
  }

  /** Whether the entity has dead keys: deleted, but not purged yet. */
  get hasDead(): boolean {
    return this.#head.dead.length > 0;
  }

  hasDeadIn(name: string): boolean {
    return this.#head.dead.some(([low]) => low.startsWith(`${name} `));
  }

  /** Whether a key is deleted, but not purged yet. */
  isDead(key: string): boolean {
    return hasKey(this.#head.dead, key);
  }

  /** The key prefix of a collection's rows, relative to the key of the entity's head. */
  startOf(name: string): string {
    return keysOf(name, this.#head.collections.get(name) ?? { life: 0 }).rows;
  }

  count(name: string): number {
    return this.#head.collections.get(name)?.count ?? 0;
  }

  /** The highest numeric id that a collection has had, or 0. */
  lastId(name: string): number {
    return this.#head.collections.get(name)?.last ?? 0;
  }

  /** Keeps `add` from giving out the ids up to this one. */
  raiseLastId(name: string, id: number): void {
    if (id <= this.lastId(name)) return;
    (this.#head.collections.get(name) ?? this.#begin(name, 0)).last = id;
    this.#isChanged = true;
  }

  get(name: string, position: string): string | undefined {
    const collection = this.#head.collections.get(name);
    if (!collection?.count) return undefined;
    const key = keysOf(name, collection).rows + position;
    return hasKey(this.#head.dead, key) ? undefined : this.#table.get(key);
  }

  /**
   * The positions (sort keys of ids) of the first rows in a range, or of the last ones in reverse.
   */
  positions(name: string, range: Interval, limit: number, isDescending = false): string[] {
    return this.#scan(
      name,
      range,
      limit,
      isDescending,
      (part, limit, { length }) =>
        this.#table.keys(part, limit, isDescending).map((key) => key.slice(length)),
    );
  }

  /**
   * Like {@linkcode positions}, with each row's text if the same read returns it. Use
   * {@linkcode get} for a missing text.
   */
  entries(name: string, range: Interval, limit: number, isDescending: boolean): ScanEntry[] {
    return this.#scan(
      name,
      range,
      limit,
      isDescending,
      (part, limit, { length }) =>
        this.#table.entries(part, limit, isDescending)
          .map(([key, text]) => [key.slice(length), text]),
    );
  }

  /**
   * Reads up to `limit` rows of a range, and skips dead keys.
   *
   * @param read Reads a range without dead keys. All of its keys begin with `prefix`.
   */
  #scan<T>(
    name: string,
    [low, high]: Interval,
    limit: number,
    isDescending: boolean,
    read: (keys: Interval, limit: number, prefix: string) => T[],
  ): T[] {
    const collection = this.#head.collections.get(name);
    if (collection === undefined) return [];
    const { rows } = keysOf(name, collection);
    const parts = partsOutside([rows + low, rows + high], this.#head.dead);
    let found: T[] = [];
    for (const part of isDescending ? parts.reverse() : parts) {
      if (found.length === limit) break;
      found = found.concat(read(part, limit - found.length, rows));
    }
    return found;
  }

  /** @param before What {@linkcode get} returns for this id. */
  put(
    name: string,
    id: RowId,
    text: string,
    before: string | undefined,
    position: string = sortKeyOf(id),
  ): void {
    const collection = this.#head.collections.get(name) ?? this.#begin(name, 0);
    const key = keysOf(name, collection).rows + position;
    if (text === before) return;
    if (before === undefined) this.#revive(key);
    this.#table.set(key, text);
    this.growth += text.length - (before?.length ?? 0);
    if (before !== undefined) return;
    if (typeof id === "number") collection.last = Math.max(collection.last, Math.floor(id));
    this.#segmentsOf(name, collection).added(position);
  }

  /** Deletes one row, and returns whether there was one. It does not read the row, which may be damaged. */
  delete(name: string, position: string): boolean {
    const collection = this.#head.collections.get(name);
    const exists = this.positions(name, [position, successorOf(position)], 1).length > 0;
    if (collection === undefined || !exists) return false;
    this.#table.set(keysOf(name, collection).rows + position, null);
    this.growth--;
    this.#segmentsOf(name, collection).deleted(position);
    return true;
  }

  /** Deletes the rows of a range, and returns their number. */
  deleteRange(name: string, range: Interval): number {
    this.touched.forgetTexts(name);
    const collection = this.#head.collections.get(name);
    const [first] = this.positions(name, range, 1);
    const [last] = this.positions(name, range, 1, true);
    if (collection === undefined || first === undefined || last === undefined) return 0;
    const { rows } = keysOf(name, collection);
    const end = successorOf(last);
    const others = [
      this.positions(name, ["", first], 1),
      this.positions(name, [end, endPosition], 1),
    ];
    if (others.flat().length === 0) {
      this.#end(name, collection);
      this.#begin(name, collection.last);
      return collection.count;
    }
    return this.#segmentsOf(name, collection).deleteRange([first, end], (count) => {
      this.growth -= count;
      if (count > this.#sizes.deleted) return this.#hide([rows + first, rows + end]);
      for (const each of this.positions(name, [first, end], count)) {
        this.#table.set(rows + each, null);
      }
    });
  }

  /** Deletes all collections, also those that the code does not declare. */
  deleteAll(): void {
    for (const [name, collection] of this.#head.collections) this.#end(name, collection);
  }

  /** Deletes the next batch of dead keys from the table. */
  purge(): void {
    const [[low, high] = ["", ""], ...later] = this.#head.dead;
    const keys = this.#table.keys([low, high], this.#sizes.purged);
    for (const key of keys) this.#table.set(key, null);
    const last = keys[this.#sizes.purged - 1];
    this.#head.dead = last === undefined ? later : [[successorOf(last), high], ...later];
    this.#isChanged = true;
  }

  /**
   * Writes the entity's head if it has changed. Call this at the end of the step, so that the head
   * is written only once.
   */
  finish(): void {
    if (this.#interruption !== undefined) throw this.#interruption.error;
    const text = this.#isChanged ? formatHead(this.#head) : this.#stored;
    if (text !== this.#stored) this.#table.set("", this.#stored = text);
  }

  #begin(name: string, last: number): CollectionHead {
    const collection = { life: ++this.#head.lives, count: 0, last, tail: { from: "", count: 0 } };
    this.#head.collections.set(name, collection);
    this.#isChanged = true;
    return collection;
  }

  /** Deletes a collection with its rows and segments. If these are many, it marks them as dead. */
  #end(name: string, collection: CollectionHead): void {
    const { rows, end } = keysOf(name, collection);
    const { deleted } = this.#sizes;
    this.#head.collections.delete(name);
    this.touched.forgetTexts(name);
    this.#isChanged = true;
    this.growth -= collection.count;
    const keys = collection.count > deleted
      ? undefined
      : this.#table.keys([rows, end], deleted + 1);
    if (keys === undefined || keys.length > deleted) return this.#hide([rows, end]);
    for (const key of keys) this.#table.set(key, null);
  }

  #hide(keys: Interval): void {
    this.#head.dead = withRange(this.#head.dead, keys);
  }

  /**
   * Takes a key out of its dead range, if it is in one, so that it can hold a new row.
   *
   * @throws {RangeError} if the entity would have too many dead ranges.
   */
  #revive(key: string): void {
    if (!hasKey(this.#head.dead, key)) return;
    const dead = this.#head.dead.flatMap((range) =>
      hasKey([range], key)
        ? partsOutside(range, [[key, successorOf(key)]])
          .filter((part) => this.#table.keys(part, 1).length > 0)
        : [range]
    );
    if (dead.length > Math.max(rowLimits.deadRanges, this.#head.dead.length)) {
      throw new RangeError(
        "its id is in a deleted range that is still being freed. Try again later",
      );
    }
    this.#head.dead = dead;
  }

  /** The segments of a collection that is about to change. */
  #segmentsOf(name: string, head: CollectionHead): Segments {
    this.#isChanged = true;
    return new Segments({
      table: this.#table,
      prefix: keysOf(name, head).segments,
      head,
      size: this.#sizes.segment,
      positions: (range, limit) => this.positions(name, range, limit),
    });
  }
}
