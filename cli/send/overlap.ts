// Compares the `--where` of two commands by their conditions alone. Each function returns true only
// if it is certain.

import type { TextCondition } from "../../core/messages/list_text.ts";
import { parseCondition } from "../repair/entity_query.ts";
import { operatorTable, type RangeOperator } from "../../core/messages/list_operators.ts";

/** The values of `--where`, as they were given. */
export type WhereArguments = readonly string[];

/** Whether `wide` matches every entity that `narrow` matches. */
export function covers(wide: WhereArguments, narrow: WhereArguments): boolean {
  return wide.map(parseCondition).every(([field, operator, value]) => {
    if (operator === "in") return needsOneOf(narrow, field, valuesOf(wide, field));
    if (operator === "all") return needsOneOf(narrow, field, [value]);
    if (operator === "not") {
      // As in `areApart`, a field that is compared with `=` is taken to have one value.
      const values = valuesOf(narrow, field);
      return valuesOf(narrow, field, "not").includes(value) ||
        (values.length > 0 && !values.includes(value));
    }
    return narrow.map(parseCondition).some((each) => implies(each, [field, operator, value]));
  });
}

/**
 * Whether two lists of conditions ask for different values of a field or for disjoint ranges, or
 * one excludes what the other asks for.
 */
export function areApart(a: WhereArguments, b: WhereArguments): boolean {
  const isBelow = (low: WhereArguments, high: WhereArguments): boolean =>
    low.map(parseCondition).some(([field, operator, value]) =>
      (operator === "lt" || operator === "lte") &&
      high.map(parseCondition).some((each) =>
        implies(each, [field, operator === "lt" ? "gte" : "gt", value])
      )
    );
  const excludes = (one: WhereArguments, other: WhereArguments): boolean =>
    one.map(parseCondition).some(([field]) =>
      needsOneOf(other, field, valuesOf(one, field, "not"))
    );
  if (isBelow(a, b) || isBelow(b, a) || excludes(a, b) || excludes(b, a)) return true;
  return a.map(parseCondition).some(([field]) => {
    const ours = valuesOf(a, field);
    const theirs = valuesOf(b, field);
    return ours.length > 0 && theirs.length > 0 && !ours.some((each) => theirs.includes(each));
  });
}

/** Whether one list of conditions is a subset of the other. */
export const areNested = (a: WhereArguments, b: WhereArguments): boolean =>
  a.every((each) => b.includes(each)) || b.every((each) => a.includes(each));

const valuesOf = (
  where: WhereArguments,
  field: string,
  wanted: TextCondition[1] = "in",
): string[] =>
  where.map(parseCondition).flatMap(([name, operator, value]) =>
    name === field && operator === wanted ? [value] : []
  );

/** Whether every entity that `where` matches has one of `values` in a field. */
function needsOneOf(where: WhereArguments, field: string, values: readonly string[]): boolean {
  const any = valuesOf(where, field);
  return (any.length > 0 && any.every((each) => values.includes(each))) ||
    valuesOf(where, field, "all").some((each) => values.includes(each));
}

function implies(
  [field, operator, value]: TextCondition,
  [rangeField, rangeOperator, limit]: readonly [string, RangeOperator, string],
): boolean {
  if (field !== rangeField) return false;
  const own = operatorTable[operator];
  const range = operatorTable[rangeOperator];
  if (range.kind === "prefix") return own.kind === "prefix" && value.startsWith(limit);
  if (own.kind !== "bound" || own.side !== range.side) return false;
  if (value === limit) return range.isInclusive || !own.isInclusive;
  const difference = numberOf(value) - numberOf(limit);
  return own.side === "upper" ? difference < 0 : difference > 0;
}

/** NaN unless the text is a number or a date. */
const numberOf = (text: string): number =>
  /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : text.trim() === "" ? NaN : Number(text);
