// A reference implementation of a list's filter, order and sum, by plain comparisons. Checkers
// compare a host's answers with it, so it uses none of the host's conditions, sort keys or words.

import { type IndexedFields, type IndexValue, valuesOf } from "../../core/contract/index_fields.ts";
import type { Filter, Ordering } from "../../core/messages/list_query.ts";
import { rowKeyOf } from "../../core/store.ts";
import type { Operators } from "../../core/messages/list_operators.ts";

export interface Listed {
  readonly key: string;
  readonly index: IndexedFields;
}

export function matches(fields: IndexedFields, { where = {}, asText = false }: Filter): boolean {
  return Object.entries(where).every(([field, wanted]) => {
    if (wanted === undefined) return true;
    const values = valuesOf(fields, field);
    const has = (each: IndexValue | ValueOperators): boolean => {
      const operators = typeof each === "object" && each !== null ? each : { in: [each] };
      return values.some((value) => satisfies(value, operators, asText));
    };
    if (typeof wanted !== "object" || wanted === null) return has(wanted);
    const { not, all = [], ...others } = wanted;
    return (not === undefined || !has(not)) && all.every(has) &&
      (Object.keys(others).length === 0 || has(others));
  });
}

/** The operators that one value must satisfy together. */
type ValueOperators = Omit<Operators, "not" | "all">;

function satisfies(value: IndexValue, operators: ValueOperators, asText: boolean): boolean {
  const { in: among, gt, gte, lt, lte, startsWith } = operators;
  const isOnSide = (given: string | number | undefined, ...sides: number[]) => {
    if (given === undefined) return true;
    const isNumeral = asText && String(given).trim() !== "" && Number.isFinite(Number(given));
    const bound = isNumeral && typeof value === "number" ? Number(given) : given;
    return typeof bound === typeof value && sides.includes(compareValues(value, bound));
  };
  const isMeantBy = (text: string) =>
    text === String(value) || (Number(text) === value && !/^(\s*$|0\w|\d{16})/.test(text));
  const holds: Record<keyof ValueOperators, boolean> = {
    in: among?.some((each) => asText ? isMeantBy(String(each)) : each === value) ?? true,
    gt: isOnSide(gt, 1),
    gte: isOnSide(gte, 0, 1),
    lt: isOnSide(lt, -1),
    lte: isOnSide(lte, -1, 0),
    startsWith: startsWith === undefined ||
      (typeof value === "string" && value.startsWith(startsWith)),
  };
  return Object.values(holds).every(Boolean);
}

/**
 * Whether a text has all words of a query of ASCII words, the last one as a prefix. Words around an
 * apostrophe also count as one. Undefined unless the text is ASCII too, since only then are its
 * words plain to see.
 */
export function hasWords(text: string, search: string): boolean | undefined {
  if (/\P{ASCII}/u.test(text)) return undefined;
  const own = asciiWordsOf(text);
  for (const parts of text.toLowerCase().split(/[^a-z0-9'`]/).map((each) => each.split(/['`]/))) {
    own.push(parts.join(""), ...parts.map((part, at) => part + (parts[at + 1] ?? "")));
  }
  return asciiWordsOf(search).every((word, at, { length }) =>
    own.some((each) => at === length - 1 ? each.startsWith(word) : each === word)
  );
}

export const asciiWordsOf = (text: string): string[] =>
  text.toLowerCase().match(/[a-z0-9]+/g) ?? [];

/** The fields that a page shows for its option `fields`. */
export function projected(index: IndexedFields, fields?: readonly string[]): IndexedFields {
  return Object.fromEntries(
    Object.entries(index).filter(([field]) => fields?.includes(field) ?? true),
  );
}

/** The sum of a field's numbers, and how far another order of additions may differ from it. */
export function sumOf(
  all: readonly IndexedFields[],
  field: string,
): { sum: number; tolerance: number } {
  let sum = 0;
  let magnitude = 0;
  let isWhole = true;
  for (const value of all.flatMap((fields) => valuesOf(fields, field))) {
    if (typeof value !== "number") continue;
    sum += value;
    magnitude += Math.abs(value);
    isWhole &&= Number.isInteger(value);
  }
  return { sum, tolerance: isWhole && Number.isSafeInteger(magnitude) ? 0 : 1e-11 * magnitude };
}

const typesInOrder = ["undefined", "object", "boolean", "number", "string"];

/** Returns -1, 0 or 1. */
export function compareValues(a: IndexValue | undefined, b: IndexValue | undefined): number {
  const byType = Math.sign(typesInOrder.indexOf(typeof a) - typesInOrder.indexOf(typeof b));
  return byType || (a === b ? 0 : (a ?? 0) < (b ?? 0) ? -1 : 1);
}

/** The part of a key that decides its order. Keys with the same head may come in any order. */
export const headOf = (key: string): string => rowKeyOf(key.slice(0, 1000)).slice(0, 1000);

export function compareListed(a: Listed, b: Listed, orderBy: Ordering = {}): number {
  for (const [field, direction] of Object.entries(orderBy)) {
    const order = compareValues(valuesOf(a.index, field)[0], valuesOf(b.index, field)[0]);
    if (order !== 0) return direction === "asc" ? order : -order;
  }
  return compareValues(headOf(a.key), headOf(b.key));
}
