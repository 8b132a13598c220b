// The filter and the order of a list, in the terms of a store's index (../../store_index.ts).

import type { IndexValue } from "../../contract/index_fields.ts";
import { searchField } from "../../contract/search_text.ts";
import { sortKeyOf, sortTags } from "../../data/sort_key.ts";
import { assert } from "../../error.ts";
import { type Filter, type Ordering, queryLimits } from "../../messages/list_query.ts";
import {
  endOf,
  type FieldCondition,
  type IndexFilter,
  type Interval,
  placeOf,
  type SortOrder,
  splitPlace,
} from "../../store_index.ts";
import { eitherOf, type SearchTerm, termsOf, wordCountOf } from "../../text/words.ts";
import { format8TermsOf } from "./legacy/format8_words.ts";
import { InspectionRefusal } from "./refusal.ts";
import {
  type ListOperator,
  type Operators,
  operatorTable,
  type RangeOperands,
  rangeOperators,
} from "../../messages/list_operators.ts";

/**
 * @param hasOldWords Whether some entities may still have the words of an earlier release.
 * @throws {Refusal} if its search has too many words.
 */
export function filterOf(
  { where = {}, search = "", asText = false }: Filter,
  hasOldWords = false,
): IndexFilter {
  const terms = search === "" ? [] : searchTermsOf(search, hasOldWords);
  const conditions = Object.entries(where).flatMap(([field, wanted]) =>
    wanted === undefined ? [] : conditionsOf(field, operatorsOf(wanted), asText)
  );
  return { conditions, terms };
}

function searchTermsOf(search: string, hasOldWords: boolean): readonly SearchTerm[] {
  const terms = termsOf(search);
  const count = wordCountOf(terms);
  if (count > queryLimits.searchWords) {
    const why = `search: it has ${count} words, expected at most ${queryLimits.searchWords}`;
    throw new InspectionRefusal({ why, field: "search" });
  }
  const old = hasOldWords ? format8TermsOf(search) : [];
  return old.length === 0 || old.length > queryLimits.searchWords ? terms : eitherOf([terms, old]);
}

/** The fields that a filter reads. */
export function fieldsIn({ conditions, terms }: IndexFilter): string[] {
  return [
    ...new Set(conditions.map(({ field }) => field)),
    ...terms.length > 0 ? [searchField] : [],
  ];
}

export function orderOf(orderBy: Ordering = {}): SortOrder {
  return Object.entries(orderBy).map(([field, way]) => ({ field, isDescending: way === "desc" }));
}

/** @throws {Refusal} unless a scan in this order can begin at a place that a caller has sent. */
export function requirePlace(order: SortOrder, place: string, option: string): void {
  const { sortKeys, rowKey } = splitPlace(order, place);
  const isPlace = placeOf(order, sortKeys, rowKey) === place && !rowKey.includes("\0") &&
    sortKeys.every((sortKey) => /^[!-~]+ $/.test(sortKey));
  if (isPlace) return;
  throw new InspectionRefusal({
    why: `${option}: expected that of an earlier result`,
    field: option,
  });
}

/**
 * Converts the operators of one field to index conditions. A condition has `intervals` exactly if
 * the field has a range operator, even if it has `sortKeys` too.
 */
function conditionsOf(field: string, operators: Operators, asText: boolean): FieldCondition[] {
  const sortKeysOf = (values: readonly IndexValue[]): string[] =>
    (asText ? values.flatMap((text) => meaningsOf(text, "in")) : values).map(sortKeyOf);
  const conditions: FieldCondition[] = [];
  const { in: any, all = [], not, ...ranges } = operators;
  const intervals = rangeOperators.some((operator) => operator in ranges)
    ? (["number", "string"] as const).map((type) => intervalOf(ranges, type, asText))
      .filter(([low, high]) => low < high)
    : undefined;
  const isWithin = (sortKey: string) =>
    intervals?.some(([low, high]) => low <= sortKey && sortKey < high) ?? true;
  const sortKeys = any && new Set(sortKeysOf(any).filter(isWithin));
  if (sortKeys || intervals) conditions.push({ field, sortKeys, intervals });
  for (const value of all) {
    conditions.push({ field, sortKeys: new Set(sortKeysOf([value])) });
  }
  if (not === undefined) return conditions;
  const [excluded, ...more] = conditionsOf(field, operatorsOf(not), asText);
  assert(excluded !== undefined && more.length === 0, "the operand of not is one condition");
  return [...conditions, { ...excluded, isNegated: true }];
}

export const operatorsOf = (wanted: IndexValue | Operators): Operators =>
  typeof wanted === "object" && wanted !== null ? wanted : { in: [wanted] };

/** The values that a text may stand for: "9.90" is also the number 9.9. */
export function meaningsOf(value: IndexValue, operator: ListOperator): IndexValue[] {
  const text = String(value);
  const { kind } = operatorTable[operator];
  if (kind === "prefix") return [text];
  const numbers = text.trim() !== "" && Number.isFinite(Number(text)) ? [Number(text)] : [];
  if (kind === "bound") return [text, ...numbers];
  // A code such as "007" is not the number 7, and a long id would be rounded to another one.
  return [...spelledLike(text), .../^(0\w|\d{16})/.test(text) ? [] : numbers];
}

/** All values with the same text as this one, such as 7 and "7". */
function spelledLike(value: IndexValue): IndexValue[] {
  const text = String(value);
  const others = [true, false, null, ...Number.isFinite(Number(text)) ? [Number(text)] : []];
  return [text, ...others.filter((other) => String(other) === text)];
}

/**
 * The values of one type that are within all bounds. The interval is empty if a bound has another
 * type.
 */
function intervalOf(ranges: RangeOperands, type: keyof typeof sortTags, asText: boolean): Interval {
  let low: string = sortTags[type];
  let high = endOf(low);
  for (const operator of rangeOperators) {
    const bound = ranges[operator];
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
