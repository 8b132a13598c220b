// Finds the composite entry of `sortable` that serves a list. Within one value of each of its first fields, the index has
// its entities in the order of its last field, so a list reads only those.

import { indexLimits } from "../../contract/index_fields.ts";
import { type Composite, nameOfComposite } from "../../contract/sortable.ts";
import { compositePrefixOf } from "../../data/sort_key.ts";
import { type FieldCondition, type Interval, onlyValueOf } from "../../store_index.ts";

/** The entities in the order of one field: all of them, or those that meet some conditions. */
export interface SortedRange {
  /** The field of the index that has them. */
  readonly field: string;
  /** What comes before the sort key of the ordering field in each of their values. */
  readonly prefix: string;
  /** The conditions that all of them meet. */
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

/** An interval of the ordering field, as one of the range's own field. */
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
