// The filter of a list, as one condition for each field.

import { type IndexedFields, type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { sortKeyOf, sortTags } from "../../data/sort_key.ts";
import { type Filter, type Operators, rangeOperators } from "../../messages/list_query.ts";
import { endOf } from "../index/index_rows.ts";

/** A half-open range of sort keys: `low` is included, and `high` is not. */
export type Interval = readonly [low: string, high: string];

export const allSortKeys: Interval = ["", "\x7f"];

/**
 * A condition on one field: it must have one of `values`, or if that is undefined, a value in one
 * of `intervals`.
 */
export interface FieldCondition {
  readonly field: string;
  readonly values: ReadonlySet<IndexValue> | undefined;
  /** The allowed ranges, disjoint and ascending. Set if the filter has a range operator. */
  readonly intervals: readonly Interval[] | undefined;
}

export function conditionsOf({ where = {}, asText = false }: Filter): FieldCondition[] {
  const conditions: FieldCondition[] = [];
  for (const [field, wanted] of Object.entries(where)) {
    if (wanted === undefined) continue;
    const operators = operatorsOf(wanted);
    const intervals = rangeOperators.some((operator) => operator in operators)
      ? (["number", "string"] as const).map((type) => intervalOf(operators, type, asText))
        .filter(([low, high]) => low < high)
      : undefined;
    const values = (asText ? operators.in?.flatMap((text) => meaningsOf(text, "in")) : operators.in)
      ?.filter((value) => intervals === undefined || isWithin(intervals, value));
    conditions.push({ field, values: values && new Set(values), intervals });
  }
  return conditions;
}

export const operatorsOf = (wanted: IndexValue | Operators): Operators =>
  typeof wanted === "object" && wanted !== null ? wanted : { in: [wanted] };

/** The values that a text may stand for: "9.90" is also the number 9.9. */
export function meaningsOf(value: IndexValue, operator: keyof Operators): IndexValue[] {
  const text = String(value);
  if (operator === "startsWith") return [text];
  const numbers = text.trim() !== "" && Number.isFinite(Number(text)) ? [Number(text)] : [];
  if (operator !== "in") return [text, ...numbers];
  // A code such as "007" is not the number 7, and a long id would be rounded to another one.
  return [...spelledLike(text), .../^(0\w|\d{16})/.test(text) ? [] : numbers];
}

export function satisfies(fields: IndexedFields, conditions: readonly FieldCondition[]): boolean {
  return conditions.every(({ field, values, intervals = [] }) =>
    valuesOf(fields, field).some((value) => values?.has(value) ?? isWithin(intervals, value))
  );
}

/** The sort keys that a condition allows, ascending. */
export function intervalsOf({ values, intervals = [] }: FieldCondition): readonly Interval[] {
  if (values === undefined) return intervals;
  return Array.from(values, sortKeyOf).sort().map((sortKey) => [sortKey, endOf(sortKey)]);
}

/** All values with the same text as this one, such as 7 and "7". They share their index rows. */
export function spelledLike(value: IndexValue): IndexValue[] {
  const text = String(value);
  const others = [true, false, null, ...Number.isFinite(Number(text)) ? [Number(text)] : []];
  return [text, ...others.filter((other) => String(other) === text)];
}

function isWithin(intervals: readonly Interval[], value: IndexValue): boolean {
  const sortKey = sortKeyOf(value);
  return intervals.some(([low, high]) => low <= sortKey && sortKey < high);
}

/**
 * The values of one type that are within all bounds. The interval is empty if a bound has another
 * type.
 */
function intervalOf(operators: Operators, type: keyof typeof sortTags, asText: boolean): Interval {
  let low: string = sortTags[type];
  let high = endOf(low);
  for (const operator of rangeOperators) {
    const bound = operators[operator];
    if (bound === undefined) continue;
    const sortKey = (asText ? meaningsOf(bound, operator) : [bound]).map(sortKeyOf)
      .find((each) => each.startsWith(sortTags[type]));
    if (sortKey === undefined) return ["", ""];
    const [from = low, below = high] = {
      gt: [endOf(sortKey)],
      gte: [sortKey],
      lt: [undefined, sortKey],
      lte: [undefined, endOf(sortKey)],
      startsWith: [sortKey.slice(0, -1), endOf(sortKey.slice(0, -1))],
    }[operator];
    if (from > low) low = from;
    if (below < high) high = below;
  }
  return [low, high];
}
