// What a store can find out about the index of its entities. It derives that from the `fields` and
// `words` rows (host/index/index_rows.ts), in the transaction that changes them. Each call reads
// only the candidates that it is given, so the host decides how much work a step does.
// docs/internals/decisions/lists.md has the design.
//
// All values are sort keys (data/sort_key.ts), and all keys are row keys. An entity's "place" is a
// string that sorts in the order of a list: the sort key of each field of that order, and then its
// key. Only the sort key of a descending field is inverted, so ties always go by ascending key.

import type { ExactSum } from "./data/exact_sum.ts";
import { inverted } from "./data/sort_key.ts";
import type { SearchTerm } from "./text/words.ts";

/**
 * A half-open range of sort keys: `low` is included, and `high` is not.
 *
 * @internal
 */
export type Interval = readonly [low: string, high: string];

export const allSortKeys: Interval = ["", "\x7f"];

/**
 * The exclusive upper bound of the strings with this prefix. The prefix must end in an ASCII
 * character.
 */
export function endOf(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}

/**
 * Some values of a field: those in `sortKeys`, or if that is undefined, those in `intervals`.
 *
 * @internal
 */
export interface IndexedValues {
  readonly field: string;
  readonly sortKeys?: ReadonlySet<string> | undefined;
  /** Disjoint and ascending. */
  readonly intervals?: readonly Interval[] | undefined;
}

/** The values that meet a condition, as disjoint, ascending intervals. */
export function intervalsOf(condition: FieldCondition): readonly Interval[] {
  const { sortKeys, intervals = [], isNegated } = condition;
  const own = sortKeys
    ? [...sortKeys].sort().map((each): Interval => [each, endOf(each)])
    : intervals;
  if (!isNegated) return own;
  return [...own, undefined].map((next, at) => [
    own[at - 1]?.[1] ?? allSortKeys[0],
    next?.[0] ?? allSortKeys[1],
  ]);
}

/**
 * An entity must have one of these values, or none of them.
 *
 * @internal
 */
export type FieldCondition = IndexedValues & { readonly isNegated?: boolean };

/** The value that a condition requires; undefined unless it requires exactly one. */
export function onlyValueOf(
  { field, sortKeys, isNegated }: FieldCondition,
): KeyCandidates["value"] {
  const [sortKey] = sortKeys?.size === 1 && !isNegated ? sortKeys : [];
  return sortKey === undefined ? undefined : { field, sortKey };
}

/**
 * An entity must meet all conditions, and have all terms.
 *
 * @internal
 */
export interface IndexFilter {
  readonly conditions: readonly FieldCondition[];
  readonly terms: readonly SearchTerm[];
}

/**
 * The fields by which a list is sorted; none to sort by key alone.
 *
 * @internal
 */
export type SortOrder = readonly { readonly field: string; readonly isDescending: boolean }[];

/**
 * The entities in a range of keys: all of them, or those with one value.
 *
 * @internal
 */
export interface KeyCandidates {
  readonly kind: "keys";
  readonly value?: { readonly field: string; readonly sortKey: string } | undefined;
  readonly from: string;
  /** The last key; undefined for no end. */
  readonly through?: string | undefined;
}

/**
 * The entities that a scan reads.
 *
 * @internal
 */
export type Candidates =
  | KeyCandidates
  | FieldCondition & { readonly kind: "values" }
  | { readonly kind: "words"; readonly terms: readonly SearchTerm[] };

/**
 * The candidates that pass a filter, and whose places are not below `from`.
 *
 * @internal
 */
export interface IndexScan extends IndexFilter {
  readonly candidates: Candidates;
  readonly order: SortOrder;
  readonly from: string;
}

/**
 * What to add up besides the number of entities: those with each value of one field, or the numbers
 * of one field.
 *
 * @internal
 */
export interface Aggregation {
  readonly by?: string | undefined;
  readonly sum?: string | undefined;
}

/** @internal */
export interface IndexTotals {
  count: number;
  sum: ExactSum;
  /** The number of entities for each sort key. */
  readonly counts: Map<string, number>;
}

/**
 * The methods throw what `storeError` makes if they notice damage.
 *
 * @internal
 */
export interface StoreIndex {
  /** A token that changes with each transaction of the store. */
  readonly version: unknown;
  /** False while the index has only the entities that were changed or migrated since format 7. */
  readonly isComplete: boolean;
  /** The first names of the fields that entities have, or have had. */
  fields(limit: number): string[];
  /** The first values of a field within an interval, each with the number of its entities. */
  tallies(field: string, interval: Interval, limit: number): [sortKey: string, count: number][];
  /**
   * About how many candidates there are, or any number above `most` if there are more, or if this
   * index cannot look them up. The count of `KeyCandidates` is exact, and ignores their bounds.
   */
  count(candidates: Candidates, most: number): number;
  /** The key of the entity that has `offset` others before it in a range. */
  keyAt(range: KeyCandidates, offset: number): string | undefined;
  /** The sort key of the entity that has `offset` others before it in an interval of a field. */
  valueAt(order: SortOrder[number], interval: Interval, offset: number): string | undefined;
  /** The first places that a scan finds, ascending. */
  places(scan: IndexScan, limit: number): string[];
  /** Adds up what a scan finds, `except` some keys. Undefined if this index cannot for that field. */
  totals(scan: IndexScan, wanted: Aggregation, except: readonly string[]): IndexTotals | undefined;
}

/** The place of an entity, given its sort key for each field of an order. */
export function placeOf(order: SortOrder, sortKeys: readonly string[], rowKey: string): string {
  let place = "";
  for (const [at, sortKey] of sortKeys.entries()) {
    place += order[at]?.isDescending ? inverted(sortKey) : sortKey;
  }
  return place + rowKey;
}

/** The reverse of {@linkcode placeOf}. The start of a place has fewer sort keys, and no key. */
export function splitPlace(
  order: SortOrder,
  place: string,
): { readonly sortKeys: string[]; readonly rowKey: string } {
  const sortKeys: string[] = [];
  let start = 0;
  for (const { isDescending } of order) {
    const end = place.indexOf(isDescending ? "~" : " ", start) + 1;
    if (end === 0) return { sortKeys, rowKey: "" };
    sortKeys.push(isDescending ? inverted(place.slice(start, end)) : place.slice(start, end));
    start = end;
  }
  return { sortKeys, rowKey: place.slice(start) };
}

/** The offset of the key in a place. */
export function keyStartIn(order: SortOrder, place: string): number {
  let start = 0;
  for (const { isDescending } of order) {
    start = place.indexOf(isDescending ? "~" : " ", start) + 1 || place.length;
  }
  return start;
}
