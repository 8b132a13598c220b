// A reference implementation of a list's filter and order, by plain comparisons. Checkers compare a
// host's answers with it, so it uses none of the host's sort keys.

import { type IndexedFields, type IndexValue, valuesOf } from "../../core/contract/index_fields.ts";
import type { Filter, Operators, Ordering } from "../../core/messages/list_query.ts";
import { rowKeyOf } from "../../core/store.ts";

export interface Listed {
  readonly key: string;
  readonly index: IndexedFields;
}

export function matches(fields: IndexedFields, { where = {}, asText = false }: Filter): boolean {
  return Object.entries(where).every(([field, wanted]) => {
    if (wanted === undefined) return true;
    const operators = typeof wanted === "object" && wanted !== null ? wanted : { in: [wanted] };
    return valuesOf(fields, field).some((value) => satisfies(value, operators, asText));
  });
}

function satisfies(value: IndexValue, operators: Operators, asText: boolean): boolean {
  const { in: among, gt, gte, lt, lte, startsWith } = operators;
  const isOnSide = (given: string | number | undefined, ...sides: number[]) => {
    if (given === undefined) return true;
    const isNumeral = asText && String(given).trim() !== "" && Number.isFinite(Number(given));
    const bound = isNumeral && typeof value === "number" ? Number(given) : given;
    return typeof bound === typeof value && sides.includes(compareValues(value, bound));
  };
  const isMeantBy = (text: string) =>
    text === String(value) || (Number(text) === value && !/^(\s*$|0\w|\d{16})/.test(text));
  const holds: Record<keyof Operators, boolean> = {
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
