// Reads the rows by which formats up to 7 found entities, while a store's new index is incomplete:
//
//   value [FIELD,VALUE] KEY                   the entities with one value, ordered by key
//   order [SORTABLE] SORTKEY KEY              all entities, ordered by a sortable field
//   order [SORTABLE,FIELD,VALUE] SORTKEY KEY  the entities with one value, in that order
//
// Nothing updates them. The new index has each entity that has changed since, so the caller unites
// the two, and checks each entity.

import { inverted, valueOfSortKey } from "../../../data/sort_key.ts";
import { assert } from "../../../error.ts";
import { rowKeyOf } from "../../../store.ts";
import {
  allSortKeys,
  endOf,
  type IndexFilter,
  type Interval,
  intervalsOf,
  type SortOrder,
} from "../../../store_index.ts";
import type { KeySource } from "../../rows/rows.ts";

interface OldQuery extends IndexFilter {
  readonly index: { readonly allKeys: KeySource; rowsWith(prefix: string): KeySource };
  readonly order: SortOrder;
}

/** Sources of places. Together they have each unchanged entity that a query finds, and others. */
export function oldSourcesOf({ index, conditions, order }: OldQuery): KeySource[] {
  assert(order.length <= 1, "the old rows have no order of several fields");
  const [by] = order;
  const positive = conditions.filter(({ isNegated }) => !isNegated);
  const ofOrder = positive.find(({ field }) => field === by?.field);
  const intervals = ofOrder === undefined ? [allSortKeys] : intervalsOf(ofOrder);
  const span: Interval = [intervals[0]?.[0] ?? "", intervals.at(-1)?.[1] ?? ""];
  const sourceOf = (...names: string[]) => {
    const kind = by === undefined ? "value" : "order";
    const prefix = `${kind} ${JSON.stringify([...by ? [by.field] : [], ...names])} `;
    const rows = index.rowsWith(rowKeyOf(prefix));
    return by === undefined ? rows : placesIn(rows, by.isDescending, span);
  };
  const [{ field = "", sortKeys = undefined } = {}] = positive
    .filter(({ field, sortKeys }) => sortKeys !== undefined && field !== by?.field);
  if (sortKeys === undefined) return [by === undefined ? index.allKeys : sourceOf()];
  return Array.from(sortKeys, (sortKey) => sourceOf(field, String(valueOfSortKey(sortKey))));
}

/**
 * Lists the places within an interval of sort keys, in the list's order.
 *
 * @param rows Lists the rows, which are the places in ascending order.
 */
function placesIn(rows: KeySource, isDescending: boolean, [low, high]: Interval): KeySource {
  if (!isDescending) return (from, limit) => rows(from > low ? from : low, limit, { below: high });
  const sortKeyIn = (row = "") => row.slice(0, row.indexOf(" ") + 1);
  const ties = (sortKey: string, rowKey: string, limit: number) =>
    rows(sortKey + rowKey, limit, { below: endOf(sortKey) });
  return (from, limit) => {
    const start = from.indexOf("~") + 1;
    const sortKey = inverted(from.slice(0, start));
    const below = start > 0 && sortKey < high ? sortKey : high;
    if (below < low) return [];
    let found = below === high ? [] : ties(sortKey, from.slice(start), limit);
    if (found.length < limit) {
      found = found.concat(rows(low, limit + 1 - found.length, { below, isDescending: true }));
    }
    if (found.length > limit) {
      // The descending read may have cut off the lowest row keys of the last value. Ties are listed
      // by ascending key, so read that value again, forwards.
      const last = sortKeyIn(found.at(-1));
      found = found.filter((row) => !row.startsWith(last));
      if (found.length < limit) found = found.concat(ties(last, "", limit - found.length));
    }
    return found.map((row) => inverted(sortKeyIn(row)) + row.slice(row.indexOf(" ") + 1))
      .filter((place) => place >= from).sort();
  };
}
