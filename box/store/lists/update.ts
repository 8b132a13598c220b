// Updates the tables of tables.ts, within the transaction that changes the rows from which they are derived.
//
// These functions are sent to threads as source code, so they call each other only through `parts`.

import { nameOfComposite, sortableFieldsOf } from "../../../core/contract/sortable.ts";
import { makeReadJson, stringEnd } from "../../../core/data/json.ts";
import { compositePrefixOf, makeSortKeyOf } from "../../../core/data/sort_key.ts";
import { sortKeysOf, summandOf } from "../../../core/host/index/index_entry.ts";
import {
  collectionOfIndexRow,
  fieldsPrefix,
  type FieldsRow,
  fieldsRowOf,
  indexPrefixOf,
  wordsPrefix,
} from "../../../core/host/index/index_rows.ts";
import { indexedStoreVersion, metaKey } from "../../../core/host/store/meta.ts";
import type { BatchSize, RowChange } from "../../../core/store.ts";
import {
  type Database,
  queryOf,
  readBatch,
  runInBatches,
  type SqliteModules,
} from "../database.ts";
import {
  createIndexTables,
  createListTables,
  hasListTables,
  type ListField,
  listLayout,
  selectField,
  tokensOf,
} from "./tables.ts";
import { collectionsIn, inIndex, sqlOfCollection } from "./indexes.ts";

/** All that these functions need besides the modules. */
export const listParts = {
  collectionOfIndexRow,
  collectionsIn,
  compositePrefixOf,
  createIndexTables,
  createListTables,
  fieldsPrefix,
  fieldsRowOf,
  hasListTables,
  indexedStoreVersion,
  indexPrefixOf,
  inIndex,
  listLayout,
  makeReadJson,
  makeSortKeyOf,
  metaKey,
  nameOfComposite,
  queryOf,
  readBatch,
  runInBatches,
  selectField,
  sortableFieldsOf,
  sortKeysOf,
  sqlOfCollection,
  stringEnd,
  summandOf,
  tokensOf,
  wordsPrefix,
  buildIndexTables,
  buildListTables,
  compareEntity,
  entityReaderOf,
  fieldRegistryOf,
  formerRowsOf,
  setsIndexedFormat,
  updateEntities,
  updateIndexTables,
  updateListTables,
  updateTallies,
  updateTokens,
  writeEntityRows,
  writeValueRows,
};

export type ListParts = typeof listParts & SqliteModules;

/** The new text of some rows by the key of their entity, in key order; null for a deleted one. */
type Texts = ReadonlyMap<string, string | null>;

/** The change of one tally. */
type TallyChange = readonly [field: number, value: string, count: number, checksum: number];

type ReadEntity = Pick<FieldsRow, "fields"> & {
  readonly sortable: readonly string[];
  readonly sortKeys: ReadonlyMap<string, readonly string[]>;
};

/** What a transaction changes for one field. */
interface FieldChanges {
  /** The field's two columns in the new rows of `list_entity`, with holes for nulls. */
  readonly sortKeys: (string | undefined)[];
  readonly summands: (number | undefined)[];
  /** The keys of the entities that gain each value, and of those that lose it, in their order. */
  readonly gained: Map<string, string[]>;
  readonly lost: Map<string, string[]>;
}

/** What a transaction changes in `list_entity` and `list_value`. */
interface EntityChanges {
  readonly written: string[];
  readonly deleted: string[];
  readonly fields: Map<ListField, FieldChanges>;
}

/** Finds a field, and registers it or what is new about it. */
type FieldRegistry = (name: string, isSortable: boolean, hasArray: boolean) => ListField;

/** Whether a change writes the metadata of a store that has the tables. */
function setsIndexedFormat(
  parts: { readonly metaKey: string; readonly indexedStoreVersion: number },
  [table, key, value]: RowChange,
): boolean {
  return table === "meta" && key === parts.metaKey && value !== null && value.startsWith("{") &&
    JSON.parse(value).format >= parts.indexedStoreVersion;
}

/**
 * Updates the list tables. Call it before `changes` are written, since it reads the rows that they replace. The first
 * transaction that gives a store the format of an index creates the tables.
 */
function updateListTables(
  parts: ListParts,
  database: Database,
  changes: readonly RowChange[],
  rest: () => void,
): void {
  if (!parts.hasListTables(database)) {
    if (!changes.some((change) => parts.setsIndexedFormat(parts, change))) return;
    parts.createListTables(parts, database);
  }
  const indexRows = changes.filter((change) => change[0] === "indexed");
  const byIndex = Map.groupBy(indexRows, (change) => parts.collectionOfIndexRow(change[1]));
  for (const [collection, own] of byIndex) {
    parts.updateIndexTables(...parts.inIndex(parts, database, collection), own, rest);
  }
}

/** @param changes The changes to the rows of one index. */
function updateIndexTables(
  parts: ListParts,
  database: Database,
  changes: readonly RowChange[],
  rest: () => void,
): void {
  if (!parts.hasListTables(database)) parts.createIndexTables(parts, database);
  const textsOf = (prefix: string): Texts => {
    const own = changes.filter((change) => change[1].startsWith(prefix));
    // In key order, each page is read and written once. The sort is stable, so the last change wins.
    own.sort((a, b) => a[1] < b[1] ? -1 : a[1] > b[1] ? 1 : 0);
    const texts = new Map<string, string | null>();
    for (const [, key, value] of own) texts.set(key.slice(prefix.length), value);
    return texts;
  };
  parts.updateEntities(parts, database, textsOf(parts.fieldsPrefix), rest);
  parts.updateTokens(parts, database, textsOf(parts.wordsPrefix), rest);
}

/**
 * Adds the next entities that the tables lack, if they are incomplete. Returns whether they were.
 * A larger slice costs less for each entity, since more of them share a page of `list_value`.
 */
function buildListTables(
  parts: ListParts,
  database: Database,
  most: BatchSize = { rows: 16_384, length: 1_000_000 },
): boolean {
  return [...parts.collectionsIn(parts, database), undefined].some((collection) =>
    parts.buildIndexTables(...parts.inIndex(parts, database, collection), most)
  );
}

function buildIndexTables(parts: ListParts, database: Database, most: BatchSize): boolean {
  const query = (sql: string) => parts.queryOf(database, sql);
  if (!parts.hasListTables(database)) return false;
  const [from] = query("select next from list_build")()[0] ?? [];
  if (from === undefined) return false;
  /** Where the next slice begins, unless this is the last. */
  let next: string | undefined;
  const textsOf = (prefix: string): Map<string, string> => {
    const below = next === undefined ? `${prefix.trimEnd()}!` : prefix + next;
    const batch = parts.readBatch(database, "indexed", { from: prefix + from, below }, most);
    const texts = new Map<string, string>();
    for (const [key, checksum, value] of batch.rows) {
      if (parts.checksumOf(key, String(value)) !== checksum) {
        throw new Error(`the row ${JSON.stringify(key.slice(0, 1000))} is malformed`);
      }
      texts.set(key.slice(prefix.length), value);
    }
    next = batch.next?.slice(prefix.length) ?? next;
    return texts;
  };
  const words = textsOf(parts.wordsPrefix);
  parts.updateEntities(parts, database, textsOf(parts.fieldsPrefix), () => {});
  for (const key of words.keys()) if (next !== undefined && key >= next) words.delete(key);
  parts.updateTokens(parts, database, words, () => {});
  if (next === undefined) database.exec("delete from list_build");
  else query("update list_build set next = ?")(next);
  return true;
}

/** Returns a function that reads a `fields` row. */
function entityReaderOf(parts: ListParts): (text: string) => ReadEntity {
  const readJson = parts.makeReadJson(parts.stringEnd);
  const sortKeyParts = { ...parts, sortKeyOf: parts.makeSortKeyOf() };
  return (text) => {
    const row = parts.fieldsRowOf(readJson(text));
    const sortable = row.sortable.length === 0 ? [] : parts.sortableFieldsOf(row);
    return { fields: row.fields, sortable, sortKeys: parts.sortKeysOf(row, sortKeyParts) };
  };
}

function fieldRegistryOf(parts: ListParts, database: Database): FieldRegistry {
  const find = parts.queryOf(database, parts.selectField);
  const fields = new Map<string, ListField>();
  const register = (name: string): unknown[] =>
    parts.queryOf(database, "insert into list_field values (null, ?, 0, 0) returning id")(
      name,
    )[0] ??
      [];
  return (name, isSortable, hasArray) => {
    let field = fields.get(name);
    if (field === undefined) {
      const json = JSON.stringify(name);
      const [id, hasColumn, hasArrays] = find(json)[0] ?? register(json);
      fields.set(name, field = { id: Number(id), hasColumn: !!hasColumn, hasArrays: !!hasArrays });
    }
    const { id } = field;
    if (!field.hasColumn && (isSortable || id <= parts.listLayout.columnsMax)) {
      field.hasColumn = true;
      database.exec(`alter table list_entity add column c${id} text;
        alter table list_entity add column n${id} real;
        update list_field set has_column = 1 where id = ${id}`);
    }
    if (hasArray && !field.hasArrays) {
      field.hasArrays = true;
      database.exec(`update list_field set has_arrays = 1 where id = ${id}`);
    }
    return field;
  };
}

/** For each of the sorted keys that a table has: the row from which its entry was derived, and a text's id. */
function formerRowsOf(
  parts: ListParts,
  database: Database,
  table: "list_entity" | "list_text",
  keys: readonly string[],
): Map<string, { readonly text: string; readonly id: number }> {
  const prefix = table === "list_text" ? parts.wordsPrefix : parts.fieldsPrefix;
  const find = parts.queryOf(
    database,
    `select own.key, row.checksum, row.value, ${table === "list_text" ? "own.id" : 0}
      from json_each(?2) wanted cross join ${table} own on own.key = wanted.value
      left join indexed row on row.key = ?1 || own.key`,
  );
  const rows = new Map<string, { text: string; id: number }>();
  // A build, a copy and an import add keys after all that the table has.
  const later = parts.queryOf(database, `select 1 from ${table} where key >= ? limit 1`);
  if (later(keys[0] ?? "").length === 0) return rows;
  for (let at = 0; at < keys.length; at += 256) {
    for (const found of find(prefix, JSON.stringify(keys.slice(at, at + 256)))) {
      const [key, checksum, text, id] = found as [string, unknown, unknown, number];
      if (typeof text !== "string" || parts.checksumOf(prefix + key, text) !== checksum) {
        throw new Error(`the row ${JSON.stringify(prefix + key.slice(0, 1000))} is malformed`);
      }
      rows.set(key, { text, id });
    }
  }
  return rows;
}

function updateEntities(
  parts: ListParts,
  database: Database,
  texts: Texts,
  rest: () => void,
): void {
  if (texts.size === 0) return;
  const former = parts.formerRowsOf(parts, database, "list_entity", [...texts.keys()]);
  const entityOf = parts.entityReaderOf(parts);
  const fieldOf = parts.fieldRegistryOf(parts, database);
  const changes: EntityChanges = { written: [], deleted: [], fields: new Map() };
  let growth = 0;
  let count = 0;
  for (const [key, text] of texts) {
    const formerText = former.get(key)?.text ?? null;
    if (text === formerText) continue;
    const before = formerText ? entityOf(formerText) : undefined;
    const after = text ? entityOf(text) : undefined;
    parts.compareEntity(parts, changes, fieldOf, key, before, after);
    growth += Number(!before) - Number(!after);
    if (++count % 64 === 0) rest();
  }
  parts.writeEntityRows(parts, database, changes, rest);
  const tallies = parts.writeValueRows(parts, database, changes, rest);
  tallies.push([parts.listLayout.totalField, "", growth, -growth]);
  parts.updateTallies(parts, database, tallies, rest);
}

/** Adds to the changes the difference between an entity's old entry in the tables and its new one. */
function compareEntity(
  parts: ListParts,
  { written, deleted, fields }: EntityChanges,
  fieldOf: FieldRegistry,
  key: string,
  before: ReadEntity | undefined,
  after: ReadEntity | undefined,
): void {
  const changesOf = (field: ListField): FieldChanges =>
    fields.get(field) ??
      fields.getOrInsert(field, { sortKeys: [], summands: [], gained: new Map(), lost: new Map() });
  const addOnly = (
    to: Map<string, string[]>,
    own: readonly string[],
    other?: readonly string[],
  ) => {
    const kept = other !== undefined && other.length > 1 ? new Set(other) : undefined;
    for (const sortKey of own) {
      if (kept?.has(sortKey) ?? sortKey === other?.[0]) continue;
      const keys = to.get(sortKey);
      if (keys === undefined) to.set(sortKey, [key]);
      else keys.push(key);
    }
  };
  before?.sortKeys.forEach((sortKeys, name) =>
    addOnly(changesOf(fieldOf(name, false, false)).lost, sortKeys, after?.sortKeys.get(name))
  );
  if (after === undefined) return void deleted.push(key);
  const at = written.push(key) - 1;
  after.sortKeys.forEach((sortKeys, name) => {
    const field = fieldOf(name, after.sortable.includes(name), sortKeys.length > 1);
    const changes = changesOf(field);
    addOnly(changes.gained, sortKeys, before?.sortKeys.get(name));
    if (!field.hasColumn) return;
    changes.sortKeys[at] = sortKeys.length === 1 ? sortKeys[0] : sortKeys.join("");
    const summand = parts.summandOf(after.fields, name);
    if (summand !== undefined) changes.summands[at] = summand;
  });
}

function writeEntityRows(
  parts: ListParts,
  database: Database,
  { written, deleted, fields }: EntityChanges,
  rest: () => void,
): void {
  const byName = new Map<string, readonly unknown[]>([["key", written]]);
  for (const [{ id }, { sortKeys, summands }] of fields) {
    if (sortKeys.length > 0) byName.set(`c${id}`, sortKeys);
    if (summands.length > 0) byName.set(`n${id}`, summands);
  }
  const names = [...byName.keys()];
  const columns = [...byName.values()];
  const values: unknown[] = [];
  for (let at = 0; at < written.length; at++) {
    for (const column of columns) values.push(column[at] ?? null);
  }
  const run = parts.runInBatches.bind(null, database, rest);
  run(deleted, 1, (keys) => `delete from list_entity where key in (${keys})`);
  run(values, names.length, (rows) => `replace into list_entity (${names}) values ${rows}`);
}

/** Writes the rows of `list_value`, and returns the changes to their tallies. */
function writeValueRows(
  parts: ListParts,
  database: Database,
  { fields }: EntityChanges,
  rest: () => void,
): TallyChange[] {
  const run = parts.runInBatches.bind(null, database, rest);
  const tallies: TallyChange[] = [];
  for (const [{ id }, { gained, lost }] of fields) {
    const deleted: unknown[] = [];
    const inserted: unknown[] = [];
    // In their order, each page is read and written once.
    for (const value of [...lost.keys()].sort()) {
      const keys = lost.get(value) ?? [];
      for (const key of keys) deleted.push(id, value, key);
      if (!gained.has(value)) tallies.push([id, value, -keys.length, keys.length]);
    }
    for (const value of [...gained.keys()].sort()) {
      const keys = gained.get(value) ?? [];
      for (const key of keys) inserted.push(value, key);
      const count = keys.length - (lost.get(value)?.length ?? 0);
      tallies.push([id, value, count, -count]);
    }
    const deletion = (rows: string) =>
      `delete from list_value where (field, value, key) in (select * from (values ${rows}))`;
    run(deleted, 3, deletion);
    // A literal costs less than a parameter.
    const insertion = (rows: string) =>
      `insert or fail into list_value values ${rows.replaceAll("(", `(${id}, `)}`;
    run(inserted, 2, insertion);
  }
  return tallies;
}

function updateTokens(parts: ListParts, database: Database, texts: Texts, rest: () => void): void {
  if (texts.size === 0) return;
  database.exec(`create virtual table if not exists list_token using fts5
    (tokens, content = '', contentless_delete = 1, detail = none, tokenize = ascii)`);
  const { tokenField, tokenLength, talliedAtOnce } = parts.listLayout;
  const keys = [...texts.keys()];
  const former = parts.formerRowsOf(parts, database, "list_text", keys);
  const tallies = new Map<string, [field: number, token: string, count: number, ids: number]>();
  const writeTallies = (): void => {
    const sorted = [...tallies.values()].sort((a, b) => a[1] < b[1] ? -1 : 1);
    parts.updateTallies(parts, database, sorted, rest);
    tallies.clear();
  };
  /** Adds a text's tokens to the tallies or subtracts them, and returns the tokens. */
  const tally = (words: string, id: number, change: 1 | -1): string[] => {
    const tokens = parts.tokensOf(words, tokenLength);
    for (const token of tokens) {
      const known = tallies.getOrInsertComputed(token, () => [tokenField, token, 0, 0]);
      known[2] += change;
      known[3] += change * id;
      if (tallies.size === talliedAtOnce) writeTallies();
    }
    return tokens;
  };
  // FTS5 writes a segment whenever an id is lower than the one before, so each text gets a new id.
  let lastId = Number(parts.queryOf(database, "select max(id) from list_text")()[0]?.[0]);
  const removed: number[] = [];
  const added: [id: number, key: string, tokens: string][] = [];
  for (const key of keys) {
    const words = texts.get(key) ?? undefined;
    const before = former.get(key);
    if (words === before?.text) continue;
    if (before !== undefined) {
      removed.push(before.id);
      tally(before.text, before.id, -1);
    }
    if (words !== undefined) added.push([++lastId, key, tally(words, lastId, 1).join(" ")]);
    rest();
  }
  const run = parts.runInBatches.bind(null, database, rest);
  const ids = added.flatMap(([id, key]) => [id, key]);
  run(removed.sort((a, b) => a - b), 1, (ids) => `delete from list_text where id in (${ids})`);
  run(ids, 2, (rows) => `insert or fail into list_text values ${rows}`);
  writeTallies();
  const remove = database.prepare("delete from list_token where rowid = ?");
  const insert = database.prepare("insert into list_token (rowid, tokens) values (?, ?)");
  for (const id of removed) remove.run(BigInt(id));
  for (const [id, , tokens] of added) {
    insert.run(BigInt(id), tokens);
    rest();
  }
}

function updateTallies(
  parts: ListParts,
  database: Database,
  tallies: readonly TallyChange[],
  rest: () => void,
): void {
  const changed: unknown[] = [];
  const lowered: unknown[] = [];
  for (const [field, value, count, checksum] of tallies) {
    if (count !== 0 || checksum !== 0) changed.push(field, value, count, checksum);
    if (count < 0) lowered.push(field, value);
  }
  const run = parts.runInBatches.bind(null, database, rest);
  run(
    changed,
    4,
    (rows) =>
      `insert or fail into list_tally values ${rows} on conflict (field, value)
      do update set count = count + excluded.count, checksum = checksum + excluded.checksum`,
  );
  run(
    lowered,
    2,
    (rows) =>
      `delete from list_tally where (field, value) in (select * from (values ${rows})) and count = 0`,
  );
}
