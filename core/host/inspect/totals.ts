// One step of a count within one store. The first way that applies is taken:
//
//   1. The store's tallies have the result, apart from the recent entities.
//   2. The store adds up a stretch of its other entities, and the recent ones are added from memory.
//   3. The entities are read one by one, as for a page. Only this can stop when a message is full,
//      and leave out the rows that wait for their purge.
//
// All three resume at a place in the same order, so each step can choose for itself.

import { jsonLength, lengths } from "../../data/lengths.ts";
import {
  type Aggregation,
  allSortKeys,
  type IndexTotals,
  onlyValueOf,
  type StoreIndex,
} from "../../store_index.ts";
import { addEntry, addTo, type MemoryIndex } from "../index/memory_index.ts";
import { findsBlank, type IndexQuery, scanOf } from "./matches.ts";
import { findItems } from "./pages.ts";
import { stretchOf } from "./stretches.ts";

export interface CountQuery extends IndexQuery, Aggregation {
  readonly from: string;
  /** The characters that the counts of the values may take in a message. */
  readonly room: number;
}

/** The totals of one step. `rest` is the place at which the next step begins. */
export type StepTotals = IndexTotals & { readonly rest?: string | undefined };

/** The limits of a step that reads its entities one by one. */
const readMax = { entities: 1024, values: 32_768 };

/** The most tallies that are read as a result, and those of a field by which a store groups. */
const talliesMax = { result: 16_384, grouped: 1024 };

/** The characters of values that a store may collect for each entity, without a shorter stretch. */
const usualLength = 16;

export function totalsOf(query: CountQuery): StepTotals {
  const { index, conditions, terms, by, sum, from } = query;
  if (index.collection?.hasHidden) return readTotals(query);
  if (conditions.length + terms.length === 0 && (by ?? sum) === undefined && from === "") {
    return { count: index.size, sum: 0n, counts: new Map() };
  }
  if (!index.isComplete) return readTotals(query);
  const stale = index.staleEntries;
  const totals = index.readStored((stored) =>
    talliedTotals(query, stored, stale) ?? scannedTotals(query, stored, stale)
  );
  return totals !== undefined && lengthOf(totals) <= query.room ? totals : readTotals(query);
}

/** An upper bound of the characters that the values and their counts take in a message. */
function lengthOf({ counts }: IndexTotals): number {
  let length = 0;
  for (const sortKey of counts.keys()) length += lengthOfCount(sortKey);
  return length;
}

const lengthOfCount = (sortKey: string): number => jsonLength(sortKey) + 12;

function talliedTotals(
  { index, conditions, terms, by, sum, from }: CountQuery,
  stored: StoreIndex,
  stale: MemoryIndex,
): StepTotals | undefined {
  if (from !== "" || sum !== undefined || terms.length > 0) return undefined;
  const parts = [[stored, 1], [stale, -1], [index.present, 1]] as const;
  const totals: IndexTotals = { count: 0, sum: 0n, counts: new Map() };
  if (by !== undefined) {
    if (conditions.length > 0) return undefined;
    for (const [part, sign] of parts) {
      const tallies = part.tallies(by, allSortKeys, talliesMax.result);
      if (tallies.length === talliesMax.result) return undefined;
      for (const [sortKey, count] of tallies) addTo(totals.counts, sortKey, sign * count);
    }
    return { ...totals, count: index.size };
  }
  const [only] = conditions.length === 1 ? conditions : [];
  const value = only && onlyValueOf({ ...only, isNegated: false });
  if (only === undefined || value === undefined) return undefined;
  const candidates = { kind: "keys", value, from } as const;
  for (const [part, sign] of parts) totals.count += sign * part.count(candidates, Infinity);
  return only.isNegated ? { ...totals, count: index.size - totals.count } : totals;
}

function scannedTotals(
  query: CountQuery,
  stored: StoreIndex,
  stale: MemoryIndex,
): StepTotals | undefined {
  const { index, index: { present }, conditions, terms, order, by, sum, from } = query;
  const field = by ?? sum;
  const listed = stored.count({ kind: "keys", from }, Infinity) - stale.size + present.size;
  if (field === undefined && findsBlank(query) && listed < index.size) return undefined;
  const size = sizeFor(query, stored);
  if (size === undefined) return undefined;
  const request = { conditions, terms, order, from, totals: { readsFields: field !== undefined } };
  const wholeOf = (part: MemoryIndex, changes = {}) =>
    stretchOf(part, { ...request, size: Number.MAX_SAFE_INTEGER, ...changes }).scan;
  const except = stale.places(wholeOf(stale, { terms: [], order: [], from: "" }), Infinity);
  const { scan, rest } = stretchOf(stored, { ...request, size, composites: index.composites });
  const totals = stored.totals(scan, query, except);
  if (totals === undefined) return undefined;
  const recent = present.totals(wholeOf(present), query, [], rest);
  for (const [sortKey, count] of recent.counts) addTo(totals.counts, sortKey, count);
  const count = totals.count + recent.count;
  return { count, sum: totals.sum + recent.sum, counts: totals.counts, rest };
}

/** The size of a stretch; undefined if its values might not fit into a message. */
function sizeFor({ index, by }: CountQuery, stored: StoreIndex): number | undefined {
  if (by === undefined) return index.scannedMax;
  const tallies = stored.tallies(by, allSortKeys, talliesMax.grouped);
  const counts = new Map(tallies);
  const fits = lengthOf({ count: 0, sum: 0n, counts }) <= lengths.page / 2;
  if (tallies.length === talliesMax.grouped || !fits) return undefined;
  const length = tallies.reduce((sum, [sortKey, count]) => sum + sortKey.length * count, 0);
  const usual = usualLength * stored.count({ kind: "keys", from: "" }, Infinity);
  return Math.ceil(index.scannedMax * (length > usual ? usual / length : 1));
}

function readTotals(query: CountQuery): StepTotals {
  const { index, by, sum, from, room } = query;
  const limit = readMax.entities;
  const { items, rest } = findItems(scanOf(query, limit), { from, limit });
  const totals: IndexTotals = { count: 0, sum: 0n, counts: new Map() };
  if ((by ?? sum) === undefined) return { ...totals, count: items.length, rest };
  let values = 0;
  let length = 0;
  for (const [place, rowKey] of items) {
    if (length >= room || values >= readMax.values) return { ...totals, rest: place };
    const entry = index.entryOf(rowKey);
    if (entry === undefined) continue;
    for (const sortKey of by === undefined ? [] : entry.sortKeys.get(by) ?? []) {
      if (!totals.counts.has(sortKey)) length += lengthOfCount(sortKey);
      values++;
    }
    addEntry(totals, entry, query);
  }
  return { ...totals, rest };
}
