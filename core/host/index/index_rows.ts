// The layout of the table `indexed`. A store derives all that lists search from the `fields` and
// `words` rows: see ../../store_index.ts.
//
//   fields KEY                       an entity's indexed fields as JSON, or the array of a `FieldsRow`
//   words KEY                        the words of its text, as `formatWords` writes them
//   projection KEY                   what queries read of a large entity, encoded like its row: see
//                                    `Derived.projection`
//   skipped KEY                      an entity that changed while its replica's code was too old to
//                                    read it
//   unindexed [] KEY                 an entity that cannot be indexed: see unindexed.ts
//   unindexed ["unknown",FIELD] KEY  an unindexed entity whose value of FIELD is unknown
//   unindexed ["word",WORD] KEY      never written or read, only deleted: see `Unindexed.words`
//
// An entity's `fields` row determines which other rows it has, except `skipped`.
//
// The index of a collection of rows has the same layout, after `rows:NAME:`.

import type { SortableEntry } from "../../contract/sortable.ts";
import type { IndexedFields } from "../../contract/index_fields.ts";
import { readJson } from "../../data/json.ts";
import { rowKeyOf } from "../../store.ts";

export const fieldsPrefix = "fields ";
export const wordsPrefix = "words ";
export const projectionPrefix = "projection ";
export const skippedPrefix = "skipped ";

/**
 * The key prefix of a collection's index; empty for the index of the entities. Sent to threads as
 * source code, so it must be self-contained.
 */
export const indexPrefixOf = (collection: string | undefined): string =>
  collection === undefined ? "" : `rows:${collection}:`;

/** The reverse of {@linkcode indexPrefixOf}, for a whole key. Self-contained. */
export const collectionOfIndexRow = (key: string): string | undefined =>
  key.startsWith("rows:") ? key.slice(5, key.indexOf(":", 5)) : undefined;

/** Stands for a missing `fields` row. */
export const noFields = "{}";

/** The third element in the `fields` row of an entity that the code cannot index. */
export interface Unindexed {
  /** The fields that may have other values than the row says; `*` for all. */
  readonly unknown: readonly string[];
  /**
   * Written empty. An older store may have words here, and a `word` row for each, which is deleted
   * with this entry.
   */
  readonly words: readonly string[];
}

/** What a `fields` row says. Its array has these elements, without the empty ones at its end. */
export interface FieldsRow {
  readonly sortable: readonly SortableEntry[];
  readonly fields: IndexedFields;
  readonly unindexed?: Unindexed | undefined;
  readonly hasProjection?: boolean | undefined;
  readonly hasWords?: boolean | undefined;
}

export function formatFields(row: FieldsRow): string {
  const { sortable, fields, unindexed, hasProjection, hasWords } = row;
  const rest = [unindexed, hasProjection || null, hasWords || null];
  while (rest.length > 0 && !rest.at(-1)) rest.pop();
  return JSON.stringify(sortable.length + rest.length === 0 ? fields : [sortable, fields, ...rest]);
}

export const parseFields = (text: string): FieldsRow => fieldsRowOf(readJson(text));

/** A `fields` row, given its parsed JSON. Sent to threads as source code, so it must be self-contained. */
export function fieldsRowOf(value: unknown): FieldsRow {
  const [sortable, fields, unindexed, hasProjection, hasWords] = Array.isArray(value)
    ? value
    : [[], value];
  return { sortable, fields, unindexed: unindexed ?? undefined, hasProjection, hasWords };
}

/** The key prefix of the rows that list all unindexed entities. */
export const unindexedPrefix = "unindexed [] ";

/** The key prefix for the unindexed entities that have this unknown field, or contain this word. */
export const unindexedPrefixOf = (kind: "unknown" | "word", text: string): string =>
  rowKeyOf(`unindexed ${JSON.stringify([kind, text])} `);

/** The fields whose values differ. */
export function differingFields(a: IndexedFields, b: IndexedFields): string[] {
  return Object.keys({ ...a, ...b }).filter((field) =>
    a[field] !== b[field] &&
    (!Array.isArray(a[field]) || JSON.stringify(a[field]) !== JSON.stringify(b[field]))
  );
}

/**
 * Calls `set` for each row to write or delete when an entity's `fields` row changes from `before` to
 * `after`. The caller must write a `projection` or `words` row itself.
 */
export function changeRows(
  rowKey: string,
  [before, after]: readonly [before: string, after: string],
  set: (key: string, value: string | null) => void,
): void {
  set(fieldsPrefix + rowKey, after === noFields ? null : after);
  if (!mayHaveOtherRows(before) && !mayHaveOtherRows(after)) return;
  const previous = parseFields(before);
  const next = parseFields(after);
  const deleted = new Set(headsOf(previous));
  for (const head of headsOf(next)) if (!deleted.delete(head)) set(head + rowKey, "");
  for (const head of deleted) set(head + rowKey, null);
  if (previous.hasProjection && !next.hasProjection) set(projectionPrefix + rowKey, null);
  if (previous.hasWords && !next.hasWords) set(wordsPrefix + rowKey, null);
}

/** False for the usual `fields` row, which then need not be parsed. */
const mayHaveOtherRows = (row: string): boolean =>
  row.endsWith("true]") || row.includes('"unknown":');

function headsOf({ unindexed }: FieldsRow): string[] {
  if (unindexed === undefined) return [];
  return [
    unindexedPrefix,
    ...new Set(unindexed.unknown.map((field) => unindexedPrefixOf("unknown", field))),
    ...new Set(unindexed.words.map((word) => unindexedPrefixOf("word", word))),
  ];
}
