// The layout of the table `indexed`. Only `fields` and `projection` rows have a value.
//
//   fields KEY                                an entity's indexed fields as JSON; with `sortable`,
//                                             the array [sortable names, fields]
//   projection KEY                            what queries read of a large entity, encoded like
//                                             its row: see `Derived.projection`
//   value [FIELD,VALUE] KEY                   the entities with one value, ordered by key
//   order [SORTABLE] SORTKEY KEY              all entities, ordered by a sortable field
//   order [SORTABLE,FIELD,VALUE] SORTKEY KEY  the entities with one value, in that order
//   skipped KEY                               an entity that changed while its replica's code was
//                                             too old to read it
//   unindexed [] KEY                          an entity that cannot be indexed: see unindexed.ts
//   unindexed ["unknown",FIELD] KEY           an unindexed entity whose value of FIELD is unknown
//   unindexed ["word",WORD] KEY               never written or read, only deleted: see `words`
//
// VALUE is text, so 7 and "7" share their rows. An entity's `fields` row determines which other
// rows it has, except `skipped`.

import { type IndexedFields, type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { readJson } from "../../data/json.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import { rowKeyOf, textOfRowKey } from "../../store.ts";

export const fieldsPrefix = "fields ";
export const projectionPrefix = "projection ";
export const skippedPrefix = "skipped ";

/** Stands for a missing `fields` row. */
export const noFields = "{}";

/** The third element in the `fields` row of an entity that the code cannot index. */
export interface Unindexed {
  /** The fields that may have other values than the row says; `*` for all. */
  readonly unknown: readonly string[];
  /**
   * Written empty, since 0.6.0 requires the field. An older store may have words here, and a `word`
   * row for each, which is deleted with this entry.
   */
  readonly words: readonly string[];
}

export interface FieldsRow {
  readonly sortable: readonly string[];
  readonly fields: IndexedFields;
  readonly unindexed?: Unindexed | undefined;
  readonly hasProjection?: true | undefined;
}

export function formatFields(
  fields: IndexedFields,
  sortable: readonly string[] = [],
  unindexed?: Unindexed,
): string {
  if (unindexed !== undefined) return JSON.stringify([sortable, fields, unindexed]);
  return JSON.stringify(sortable.length === 0 ? fields : [sortable, fields]);
}

/** The `fields` row of an entity that has a `projection` row. Since format 7. */
export function formatProjectedFields(
  fields: IndexedFields,
  sortable: readonly string[] = [],
): string {
  return JSON.stringify([sortable, fields, null, true]);
}

export function parseFields(text: string): FieldsRow {
  const value: unknown = readJson(text);
  const [sortable, fields, unindexed, hasProjection] = Array.isArray(value) ? value : [[], value];
  return { sortable, fields, unindexed: unindexed ?? undefined, hasProjection };
}

/** The key prefix of the rows that list all unindexed entities. */
export const unindexedPrefix = "unindexed [] ";

/** The key prefix for the unindexed entities that have this unknown field, or contain this word. */
export const unindexedPrefixOf = (kind: "unknown" | "word", text: string): string =>
  rowKeyOf(`unindexed ${JSON.stringify([kind, text])} `);

/**
 * The key prefix for the entities whose `field` has this value. The rows are ordered by the field
 * `sortable` if it is given, and otherwise by entity key.
 */
export function valuePrefix(field: string, value: IndexValue, sortable?: string): string {
  return sortable === undefined
    ? rowKeyOf(`value ${JSON.stringify([field, String(value)])} `)
    : rowKeyOf(`order ${JSON.stringify([sortable, field, String(value)])} `);
}

/** The value that a `value` row is for, as text. */
export function valueOfRow(row: string): string {
  const [, json = ""] =
    /^value \["(?:\\.|[^"\\])*",("(?:\\.|[^"\\])*")\] /.exec(textOfRowKey(row)) ?? [];
  return String(readJson(json));
}

/** The key prefix of the rows that order all entities by a sortable field. */
export const orderPrefix = (sortable: string): string =>
  rowKeyOf(`order ${JSON.stringify([sortable])} `);

/**
 * The start of a row's key, which names its kind and its first field. Each prefix in this file has
 * the section of its rows.
 */
export function sectionOf(key: string): string {
  if (key.startsWith(fieldsPrefix)) return fieldsPrefix;
  return key.slice(0, key.search(/[,\]]|$/));
}

/** The key prefix of all `value` rows of a field. */
export const fieldPrefix = (field: string): string => rowKeyOf(`value [${JSON.stringify(field)},`);

/**
 * The exclusive upper bound of the keys with this prefix. The prefix must end in an ASCII
 * character.
 */
export function endOf(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}

/** The fields whose values differ. */
export function differingFields(a: IndexedFields, b: IndexedFields): string[] {
  return Object.keys({ ...a, ...b }).filter((field) =>
    a[field] !== b[field] &&
    (!Array.isArray(a[field]) || JSON.stringify(a[field]) !== JSON.stringify(b[field]))
  );
}

/**
 * Calls `set` for each index row to insert or delete when an entity's `fields` row changes from
 * `before` to `after`. The caller must insert a `projection` row itself.
 */
export function changeRows(
  rowKey: string,
  [before, after]: readonly [before: string, after: string],
  set: (key: string, value: "" | null) => void,
): void {
  const previous = parseFields(before);
  const next = parseFields(after);
  const changed = differingFields(previous.fields, next.fields);
  const isMoved = (order: string) =>
    changed.includes(order) || previous.sortable.includes(order) !== next.sortable.includes(order);
  const headsOf = ({ fields, sortable, unindexed }: FieldsRow) => {
    const heads = new Set<string>(unindexed && headsOfUnindexed(unindexed));
    for (const field of changed) {
      for (const value of valuesOf(fields, field)) heads.add(valuePrefix(field, value));
    }
    for (const order of sortable) {
      const sortKey = sortKeyOf(valuesOf(fields, order)[0]);
      heads.add(orderPrefix(order) + sortKey);
      for (const field of isMoved(order) ? Object.keys(fields) : changed) {
        if (field === order) continue;
        for (const value of valuesOf(fields, field)) {
          heads.add(valuePrefix(field, value, order) + sortKey);
        }
      }
    }
    return heads;
  };
  const deleted = headsOf(previous);
  for (const head of headsOf(next)) if (!deleted.delete(head)) set(head + rowKey, "");
  for (const head of deleted) set(head + rowKey, null);
  if (previous.hasProjection && !next.hasProjection) set(projectionPrefix + rowKey, null);
}

function headsOfUnindexed({ unknown, words }: Unindexed): string[] {
  return [
    unindexedPrefix,
    ...unknown.map((field) => unindexedPrefixOf("unknown", field)),
    ...words.map((word) => unindexedPrefixOf("word", word)),
  ];
}
