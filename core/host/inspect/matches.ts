// Finds the entities of a list in its order: the recent ones in memory, and all others in the store.

import { keyAfter } from "../../store.ts";
import {
  type IndexFilter,
  type IndexScan,
  keyStartIn,
  onlyValueOf,
  type SortOrder,
  type StoreIndex,
} from "../../store_index.ts";
import { passes, placeOfEntry } from "../index/index_entry.ts";
import type { IndexReader } from "./index_reader.ts";
import { oldSourcesOf } from "./legacy/format7_rows.ts";
import { headOfPlace, type Scan } from "./pages.ts";
import { type Seek, seekIn, unionOf } from "./seeks.ts";
import { type Stretch, stretchOf } from "./stretches.ts";

/** A query on the index. */
export interface IndexQuery extends IndexFilter {
  readonly index: IndexReader;
  readonly order: SortOrder;
}

/** Whether a filter also finds the entities without any indexed field, which a store's index lacks. */
export function findsBlank({ index, conditions, terms }: IndexQuery): boolean {
  // Each row has the fields `key` and `id`.
  if (index.collection !== undefined) return false;
  return terms.length === 0 && conditions.every(({ isNegated }) => isNegated);
}

/**
 * A scan for the row keys of a list. About `wanted` of them will be read.
 *
 * @param budget About how many entities it may look at, before it ends early.
 */
export function scanOf(
  query: IndexQuery,
  wanted: number,
  budget: number = query.index.scannedMax,
): Scan<string> {
  const { index, conditions, terms, order } = query;
  const rowKeyOf = (place: string) => place.slice(keyStartIn(order, place));
  const checked = (place: string) => {
    const rowKey = rowKeyOf(place);
    if (conditions.length + order.length === 0 && !index.isRecent(rowKey)) return rowKey;
    const entry = index.entryOf(rowKey);
    // Each entity has a sort key for a sortable field, unless it was deleted.
    if (entry === undefined || (order.length > 0 && entry.sortKeys.size === 0)) return undefined;
    const isMatch = passes(entry, { conditions, terms: [] }) &&
      placeOfEntry(order, rowKey, entry) === place;
    return isMatch ? rowKey : undefined;
  };
  // One extra entity is read, to tell whether there is another page.
  const size = wanted + 1;
  if (order.length === 0 && findsBlank(query)) {
    return { seeks: [seekIn(index.allKeys, size)], store: index, itemAt: checked };
  }
  if (index.isComplete || terms.length > 0) {
    const matches = new Matches(query, size, budget);
    const { seek, expect } = matches;
    const itemAt = (place: string): string | undefined => {
      const rowKey = rowKeyOf(place);
      return index.collection?.isHidden(rowKey) ? undefined : rowKey;
    };
    return { seeks: [seek], order, store: index, itemAt, end: matches, expect };
  }
  const old = oldSourcesOf(query);
  const seeks = old.map((source) => seekIn(source, Math.ceil(size / old.length)));
  const any = unionOf([new Matches(query, size, Infinity).seek, ...seeks]);
  return { seeks: [any], order, store: index, itemAt: checked };
}

/** The matches of one index that have been read, and not yet returned. */
interface Cursor {
  read<T>(read: (index: StoreIndex) => T): T;
  /** Whether the index may be out of date for an entity. */
  isStale(rowKey: string): boolean;
  /** The places of the matches, in descending order, so that the next one is last. */
  places: string[];
  /** Where the next read begins; undefined at the end. */
  rest: string | undefined;
  /**
   * How many entities the next stretch (stretches.ts) may look up. `limit` is how many places it
   * returns at most.
   */
  size: number;
  limit: number;
  /**
   * How many more entities the cursor would look up to fill a read, at its last stretch's match
   * rate.
   */
  likelySize: number;
  /** How many more entities its stretches may look up. */
  budget: number;
  /** How many of the places that it has read were stale. */
  staleCount: number;
}

/** The most places of a first read and of a later one, and roughly the characters of a later one. */
const readMax = { first: 256, later: 2048, length: 4_000_000 };

/**
 * A scan counts as slow once it has passed `passed` entities, and `factor` times as many as are
 * wanted.
 */
const slowMin = { passed: 1000, factor: 10 };

class Matches {
  /** The place at which {@linkcode seek} has given up, since its budget was spent. */
  stoppedAt: string | undefined;
  readonly #query: IndexQuery;
  readonly #cursors: Cursor[];
  #expected = Infinity;
  /** How many entities its stretches have passed, and at how many the scan counts as slow. */
  #passed = 0;
  #slowAt: number;

  constructor(query: IndexQuery, limit: number, budget: number) {
    const { index, index: { present } } = query;
    const sizes = { size: 4 * limit, limit: Math.min(limit, readMax.first), likelySize: Infinity };
    const start = { ...sizes, rest: "", budget, staleCount: 0 };
    this.#query = query;
    this.#slowAt = Math.max(slowMin.passed, slowMin.factor * limit);
    this.#cursors = [{
      ...start,
      places: [],
      read: (read) => index.readStored(read),
      isStale: (rowKey) => index.isRecent(rowKey),
    }];
    if (present.size === 0) return;
    this.#cursors.push({
      ...start,
      places: [],
      read: (read) => read(present),
      isStale: () => false,
    });
  }

  readonly expect = (count: number): void => {
    this.#expected = count;
  };

  readonly seek: Seek = (from) => {
    for (;;) {
      let first: Cursor | undefined;
      let next: string | undefined;
      for (const cursor of this.#cursors) {
        while ((cursor.places.at(-1) ?? from) < from) cursor.places.pop();
        const place = cursor.places.at(-1) ?? cursor.rest;
        // At the same place, the cursor with a match goes first. No other can have that entity.
        const isFirst = place !== undefined &&
          (next === undefined || place < next || (place === next && cursor.places.length > 0));
        if (isFirst) [first, next] = [cursor, place];
      }
      if (first === undefined || next === undefined || first.places.length > 0) return next;
      const head = headOfPlace(this.#query.order, next);
      if (first.budget <= 0 && head > from) return void (this.stoppedAt = head);
      this.#fill(first, next > from ? next : from);
    }
  };

  #fill(cursor: Cursor, from: string): void {
    const { conditions, terms, order, index } = this.#query;
    const { likelySize, staleCount } = cursor;
    // A short read costs nearly as much as one of `readMax.first` places.
    const limit = Math.min(cursor.limit, Math.max(readMax.first, this.#expected + 4 * staleCount));
    const size = Math.min(cursor.size, Math.ceil(index.scannedMax / 4));
    const request = { conditions, terms, order, from, size, limit, likelySize };
    const { places, rest, wholeCount } = cursor.read((stored) => {
      const value = valueScanOf(this.#query, from);
      const stretch: Stretch = value === undefined
        ? stretchOf(stored, { ...request, composites: index.composites })
        : { scan: value, rest: undefined };
      return { ...stretch, places: stored.places(stretch.scan, limit) };
    });
    const last = places[limit - 1];
    cursor.rest = last === undefined ? rest : keyAfter(last);
    cursor.places = places.filter((place) => !cursor.isStale(place.slice(keyStartIn(order, place))))
      .reverse();
    cursor.staleCount += places.length - cursor.places.length;
    cursor.size = 4 * size;
    this.#notePassed(wholeCount ?? (last === undefined && rest !== undefined ? size : 0));
    // A stretch whose read was cut short has had many matches, which the caller counts itself.
    if (last === undefined) {
      cursor.budget -= size;
      cursor.likelySize = size * (limit - places.length) / places.length;
      return;
    }
    cursor.limit = Math.min(
      4 * limit,
      readMax.later,
      Math.ceil(readMax.length / (last.length + 1)),
    );
  }

  #notePassed(count: number): void {
    if ((this.#passed += count) < this.#slowAt) return;
    const { index, order } = this.#query;
    index.noteSlowList(this.#query, order, this.#passed);
    this.#slowAt = Infinity;
  }
}

/** The scan for one value in the order of the keys. All of its candidates match, so it needs no end. */
function valueScanOf(query: IndexQuery, from: string): IndexScan | undefined {
  const { conditions, conditions: [only], terms, order } = query;
  const value = only && onlyValueOf(only);
  if (value === undefined || conditions.length + terms.length + order.length > 1) return undefined;
  return { candidates: { kind: "keys", value, from }, conditions: [], terms, order, from };
}
