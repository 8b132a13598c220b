// The query planner: chooses the index rows that a filter reads. Each value has rows in every
// sortable order, so a page reads about as many rows as it has entities. The exception is a range
// on a field other than the `orderBy` field, which is checked entity by entity.

import { orderPrefix, valuePrefix } from "../index/index_rows.ts";
import {
  allSortKeys,
  type FieldCondition,
  type Interval,
  intervalsOf,
  satisfies,
  spelledLike,
} from "./conditions.ts";
import type { IndexReader } from "./index_reader.ts";
import { keyStartIn, placeOf, placesIn, type SortOrder } from "./order.ts";
import { findItems, type Scan } from "./pages.ts";
import { type Seek, seekAmong, seekIn, unionOf } from "./seeks.ts";

/** A query on the index: its filter conditions and its order. */
export interface IndexQuery {
  readonly index: IndexReader;
  readonly conditions: readonly FieldCondition[];
  readonly order: SortOrder;
}

/** The most entities that a range may match to be read whole and sorted in memory. */
const sortedMax = 2000;

/**
 * A scan for the row keys of the entities that satisfy the conditions. About `wanted` of them will
 * be read.
 */
export function planScan(search: IndexQuery, wanted: number): Scan<string> {
  const { index, conditions, order } = search;
  const isExact = conditions.every(({ field, values }) =>
    field === order?.field ||
    values?.values().every((value) => spelledLike(value).every((each) => values.has(each)))
  );
  return {
    seeks: seeksOf(search, wanted),
    order,
    store: index,
    itemAt(place) {
      const rowKey = place.slice(keyStartIn(order, place));
      if (isExact && !index.isRecent(rowKey)) return rowKey;
      const fields = index.fieldsOf(rowKey);
      const counts = fields !== undefined && satisfies(fields, conditions) &&
        placeOf(order, rowKey, fields) === place;
      return counts ? rowKey : undefined;
    },
  };
}

/**
 * An ascending order for each field with a range condition, except the search's own `order` field.
 * The index can scan a range only in the order of its field.
 */
export function rangeOrdersOf({ conditions, order }: Omit<IndexQuery, "index">): SortOrder[] {
  return conditions.filter(({ field, values }) => values === undefined && field !== order?.field)
    .map(({ field }) => ({ field, isDescending: false }));
}

/**
 * Reads all matches of a search through one of its range conditions, and sorts them in memory.
 * Returns undefined if every range is too wide for that.
 */
export function seekInNarrowRange(search: IndexQuery): Seek | undefined {
  const { index, order } = search;
  for (const rangeOrder of rangeOrdersOf(search)) {
    const scan = planScan({ ...search, order: rangeOrder }, sortedMax);
    const { items, rest } = findItems(scan, { from: "", limit: sortedMax });
    if (rest !== undefined) continue;
    return seekAmong(
      items.map(([, rowKey]) =>
        order ? placeOf(order, rowKey, index.fieldsOf(rowKey) ?? {}) : rowKey
      ),
    );
  }
}

function seeksOf({ index, conditions, order }: IndexQuery, wanted: number): Seek[] {
  const ofOrder = conditions.find(({ field }) => field === order?.field);
  const intervals = ofOrder === undefined ? [allSortKeys] : intervalsOf(ofOrder);
  const low = intervals[0]?.[0] ?? "";
  const high = intervals.at(-1)?.[1] ?? "";
  const span: Interval = [low, high];
  // One extra row is read, to tell whether there is another page.
  const seek = (prefix: string, interval: Interval, among: number) =>
    seekIn(placesIn(index.rowsWith(prefix), order, interval), Math.ceil(wanted / among) + 1);
  const seeks: Seek[] = [];
  for (const { field, values } of conditions) {
    if (values === undefined || field === order?.field) continue;
    const texts = [...new Set(Array.from(values, String))];
    seeks.push(
      unionOf(
        texts.map((text) => seek(valuePrefix(field, text, order?.field), span, texts.length)),
      ),
    );
  }
  if (seeks.length > 0 && intervals.length === 1) return seeks;
  if (order === undefined) return [seekIn(index.allKeys, wanted + 1)];
  const prefix = orderPrefix(order.field);
  return [unionOf(intervals.map((each) => seek(prefix, each, intervals.length))), ...seeks];
}
