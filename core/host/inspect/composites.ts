// Finds the composite entry of `sortable` that serves a list. Within one value of each of its first fields, the index has
// its entities in the order of its last field, so a list reads only those.

import { indexLimits } from "../../contract/index_fields.ts";
import { type Composite, nameOfComposite } from "../../contract/sortable.ts";
import { compositePrefixOf } from "../../data/sort_key.ts";
import { type FieldCondition, type Interval, onlyValueOf } from "../../store_index.ts";

/**
 * A part of the index that is sorted by one field. It has all entities, or those that meet some
 * conditions.
 */
export interface SortedRange {
  /** The index field to scan: the ordering field itself, or a composite. */
  readonly field: string;
  /** The prefix of the range's values. The sort key of the ordering field follows it. */
  readonly prefix: string;
  /** The conditions that all entities in the range meet. */
  readonly met: readonly FieldCondition[];
}

/** The smallest known range that has all matches of `conditions` in the order of `field`. */
export function sortedRangeOf(
  field: string,
  conditions: readonly FieldCondition[],
  composites: readonly Composite[] = [],
): SortedRange {
  let range: SortedRange = { field, prefix: "", met: [] };
  for (const composite of composites) {
    if (composite.at(-1) !== field || composite.length - 1 <= range.met.length) continue;
    const met = composite.slice(0, -1).flatMap((name) =>
      conditions.find((each) => onlyValueOf(each)?.field === name) ?? []
    );
    if (met.length < composite.length - 1) continue;
    const prefix = compositePrefixOf(met.flatMap(({ sortKeys = [] }) => [...sortKeys]).join(""));
    range = { field: nameOfComposite(composite), prefix, met };
  }
  return range;
}

/** Converts an interval of the ordering field to an interval of the range's `field`. */
export const intervalIn = ({ prefix }: SortedRange, [low, high]: Interval): Interval => [
  prefix + low,
  prefix + high,
];

/** The composite that would serve a list better than the declared ones; undefined if none would. */
export function missingComposite(
  field: string,
  conditions: readonly FieldCondition[],
  declared: readonly Composite[],
): Composite | undefined {
  const fixed = new Set(conditions.flatMap((each) => onlyValueOf(each)?.field ?? []));
  if (fixed.has(field)) return undefined;
  const first = [...fixed].slice(0, indexLimits.sortable - 1);
  const { met } = sortedRangeOf(field, conditions, declared);
  return first.length > met.length ? [...first, field] : undefined;
}
