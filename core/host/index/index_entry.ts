// An entity as a store's index has it. SQLite's tables and the index in memory are both made from
// this, so the functions that a thread needs are self-contained.

import { nameOfComposite } from "../../contract/sortable.ts";
import type { IndexedFields } from "../../contract/index_fields.ts";
import { compositePrefixOf, missingSortKey, sortKeyOf } from "../../data/sort_key.ts";
import {
  type IndexedValues,
  type IndexFilter,
  placeOf,
  type SortOrder,
} from "../../store_index.ts";
import { hasTerms } from "../../text/words.ts";
import type { FieldsRow } from "./index_rows.ts";

export interface IndexEntry {
  readonly row: FieldsRow;
  readonly sortKeys: ReadonlyMap<string, readonly string[]>;
  /** As in a `words` row; "" for none. */
  readonly words: string;
}

/** What {@linkcode sortKeysOf} needs. A thread gets these as source code. */
const sortKeyParts = { sortKeyOf, compositePrefixOf, nameOfComposite };

export function indexEntryOf(row: FieldsRow, words = ""): IndexEntry {
  return { row, sortKeys: sortKeysOf(row, sortKeyParts), words };
}

/**
 * The distinct sort keys of each field that has a value. A sortable field has exactly one, even if
 * it is missing, so that its order has all entities. A composite has one for each combination of the
 * values of its fields. Self-contained.
 */
export function sortKeysOf(
  { fields, sortable }: FieldsRow,
  { sortKeyOf, compositePrefixOf, nameOfComposite }: typeof sortKeyParts,
): Map<string, string[]> {
  const sortKeys = new Map<string, string[]>();
  for (const field in fields) {
    const value = fields[field];
    if (typeof value !== "object" || value === null) {
      if (value !== undefined) sortKeys.set(field, [sortKeyOf(value)]);
    } else if (value.length > 0) sortKeys.set(field, [...new Set(value.map(sortKeyOf))]);
  }
  for (const entry of sortable) {
    const field = typeof entry === "string" ? entry : entry.at(-1) ?? "";
    const own = sortKeys.get(field);
    if (own?.length !== 1) sortKeys.set(field, [own?.[0] ?? sortKeyOf(undefined)]);
  }
  for (const entry of sortable) {
    if (typeof entry === "string") continue;
    const combinations = entry.map((field) => sortKeys.get(field) ?? []).reduce((starts, own) =>
      starts.flatMap((start) => own.map((sortKey) => compositePrefixOf(start) + sortKey))
    );
    if (combinations.length > 0) sortKeys.set(nameOfComposite(entry), combinations);
  }
  return sortKeys;
}

/** What a field adds to a sum; undefined if it has no number. Self-contained. */
export function summandOf(fields: IndexedFields, field: string): number | undefined {
  const value = fields[field];
  if (!Array.isArray(value)) return typeof value === "number" ? value : undefined;
  const numbers = value.filter((each) => typeof each === "number");
  return numbers.length === 0 ? undefined : numbers.reduce((sum, each) => sum + each);
}

export function passes(entry: IndexEntry, { conditions, terms }: IndexFilter): boolean {
  for (const condition of conditions) {
    if (hasValue(entry, condition) === (condition.isNegated ?? false)) return false;
  }
  return hasTerms(entry.words, terms);
}

function hasValue(entry: IndexEntry, { field, sortKeys, intervals = [] }: IndexedValues): boolean {
  return entry.sortKeys.get(field)?.some((own) =>
    sortKeys?.has(own) ?? intervals.some(([low, high]) => low <= own && own < high)
  ) ?? false;
}

export function placeOfEntry(order: SortOrder, rowKey: string, { sortKeys }: IndexEntry): string {
  if (order.length === 0) return rowKey;
  const own = order.map(({ field }) => sortKeys.get(field)?.[0] ?? missingSortKey);
  return placeOf(order, own, rowKey);
}
