// The rows of the table `indexed`. Only the first kind has a value:
//
//   fields KEY                                the fields of an entity as JSON; with `sortable`, [those names, the fields]
//   value [FIELD,VALUE] KEY                   the entities with one value, in the order of their keys
//   order [SORTABLE] SORTKEY KEY              all entities, in the order of a sortable field
//   order [SORTABLE,FIELD,VALUE] SORTKEY KEY  the entities with one value, in that order
//   skipped KEY                               an entity that has changed while its replica's code was too old to read it
//   unindexed [] KEY                          the entities that the code cannot index: see unindexed.ts
//   unindexed ["unknown",FIELD] KEY           those whose value of a field is unknown
//   unindexed ["word",WORD] KEY               those whose unique values are unknown, and whose data have a word
//
// VALUE is text, so 7 and "7" share their rows. The `fields` row of an entity determines all others but `skipped`.

import { type IndexedFields, type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { readJson } from "../../data/json.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import { rowKeyOf } from "../../store.ts";

export const fieldsPrefix = "fields ";
export const skippedPrefix = "skipped ";

/** Stands for a missing `fields` row. */
export const noFields = "{}";

/** The third element in the `fields` row of an entity that the code cannot index. */
interface Unindexed {
  /** The fields that may have other values than the row says; `*` for all. */
  readonly unknown: readonly string[];
  /** The words of the entity's data; empty if the row has its unique values. */
  readonly words: readonly string[];
}

interface FieldsRow {
  readonly sortable: readonly string[];
  readonly fields: IndexedFields;
  readonly unindexed?: Unindexed | undefined;
}

export function formatFields(
  fields: IndexedFields,
  sortable: readonly string[] = [],
  unindexed?: Unindexed,
): string {
  if (unindexed !== undefined) return JSON.stringify([sortable, fields, unindexed]);
  return JSON.stringify(sortable.length === 0 ? fields : [sortable, fields]);
}

export function parseFields(text: string): FieldsRow {
  const value: unknown = readJson(text);
  const [sortable, fields, unindexed] = Array.isArray(value) ? value : [[], value];
  return { sortable, fields, unindexed };
}

/** How the rows of all unindexed entities begin. */
export const unindexedPrefix = "unindexed [] ";

/** How the rows of the unindexed entities with an unknown field, or with a word, begin. */
export const unindexedPrefixOf = (kind: "unknown" | "word", text: string): string =>
  rowKeyOf(`unindexed ${JSON.stringify([kind, text])} `);

/** How the rows of the entities with a value begin, in the order of a sortable field or else of their keys. */
export function valuePrefix(field: string, value: IndexValue, sortable?: string): string {
  return sortable === undefined
    ? rowKeyOf(`value ${JSON.stringify([field, String(value)])} `)
    : rowKeyOf(`order ${JSON.stringify([sortable, field, String(value)])} `);
}

/** How the rows of all entities begin, in the order of a sortable field. */
export const orderPrefix = (sortable: string): string =>
  rowKeyOf(`order ${JSON.stringify([sortable])} `);

/** How all `value` rows of a field begin. */
export const fieldPrefix = (field: string): string => rowKeyOf(`value [${JSON.stringify(field)},`);

/** The first text above all that begin with a prefix, whose last character must be ASCII. */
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

/** Changes the rows of an entity from those that follow from one `fields` row to those of another. */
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
}

function headsOfUnindexed({ unknown, words }: Unindexed): string[] {
  return [
    unindexedPrefix,
    ...unknown.map((field) => unindexedPrefixOf("unknown", field)),
    ...words.map((word) => unindexedPrefixOf("word", word)),
  ];
}
