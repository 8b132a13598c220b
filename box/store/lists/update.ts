// Brings the tables of tables.ts up to date, within the transaction that changes the rows from which
// they follow.
//
// These functions are sent to threads as source code, so they call each other only through `parts`.

import { makeReadJson, stringEnd } from "../../../core/data/json.ts";
import { makeSortKeyOf } from "../../../core/data/sort_key.ts";
import { sortKeysOf, summandOf } from "../../../core/host/index/index_entry.ts";
import {
  fieldsPrefix,
  type FieldsRow,
  fieldsRowOf,
  wordsPrefix,
} from "../../../core/host/index/index_rows.ts";
import { indexedStoreVersion, metaKey } from "../../../core/host/store/meta.ts";
import type { RowChange } from "../../../core/store.ts";
import { type Database, queryOf, runInBatches, type SqliteModules } from "../database.ts";
import {
  createListTables,
  hasListTables,
  type ListField,
  listLayout,
  selectField,
  tokensOf,
} from "./tables.ts";

/** All that these functions need besides the modules. */
export const listParts = {
  createListTables,
  fieldsPrefix,
  fieldsRowOf,
  hasListTables,
  indexedStoreVersion,
  listLayout,
  makeReadJson,
  makeSortKeyOf,
  metaKey,
  queryOf,
  runInBatches,
  selectField,
  sortKeysOf,
  stringEnd,
  summandOf,
  tokensOf,
  wordsPrefix,
  buildListTables,
  entityReaderOf,
  fieldRegistryOf,
  formerRowsOf,
  setsIndexedFormat,
  updateEntities,
  updateListTables,
  updateTallies,
  updateTokens,
  writeEntityRows,
  writeValueRows,
};

export type ListParts = typeof listParts & SqliteModules;

/** The new text of some rows by the key of their entity; null for a deleted one. */
type Texts = ReadonlyMap<string, string | null>;

/** The changes of the count and the checksum for each value of one field. */
type TallyChanges = Map<string, [count: number, checksum: number]>;

type ReadEntity = FieldsRow & { readonly sortKeys: ReadonlyMap<string, readonly string[]> };

/** An entity as the tables have it, and as they must have it; undefined for none. */
interface EntityChange {
  readonly key: string;
  readonly before: ReadEntity | undefined;
  readonly after: ReadEntity | undefined;
}

/** Finds a field, and registers it or what is new about it. */
type FieldRegistry = (name: string, isSortable: boolean, hasArray: boolean) => ListField;

interface Writing {
  readonly database: Database;
  readonly fieldOf: FieldRegistry;
  /** Called between statements, so that the caller can pause. */
  readonly rest: () => void;
}

/** Whether a change writes the metadata of a store that has the tables. */
function setsIndexedFormat(
  parts: { readonly metaKey: string; readonly indexedStoreVersion: number },
  [table, key, value]: RowChange,
): boolean {
  return table === "meta" && key === parts.metaKey && value !== null && value.startsWith("{") &&
    JSON.parse(value).format === parts.indexedStoreVersion;
}

/**
 * Call this before `changes` are written, since it reads the rows that they replace. The first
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
    parts.createListTables(database);
  }
  const textsOf = (prefix: string): Texts => {
    const texts = new Map<string, string | null>();
    for (const [table, key, value] of changes) {
      if (table !== "indexed" || !key.startsWith(prefix)) continue;
      // A copy marks a row that it could not read by a text of its own.
      texts.set(key.slice(prefix.length), value?.startsWith("!") ? null : value);
    }
    return texts;
  };
  parts.updateEntities(parts, database, textsOf(parts.fieldsPrefix), rest);
  parts.updateTokens(parts, database, textsOf(parts.wordsPrefix), rest);
}

/** Adds the next entities that the tables lack, if they are incomplete. Returns whether they were. */
function buildListTables(parts: ListParts, database: Database): boolean {
  const query = (sql: string) => parts.queryOf(database, sql);
  if (!parts.hasListTables(database)) return false;
  const [from] = query("select next from list_build")()[0] ?? [];
  if (from === undefined) return false;
  const sliceMax = { entities: 2048, bytes: 1_000_000 };
  const sizes = query(`select substr(own.key, length(?1) + 1),
      octet_length(own.value) + ifnull(octet_length(words.value), 0)
    from indexed own left join indexed words on words.key = ?3 || substr(own.key, length(?1) + 1)
    where own.key >= ?1 || ?2 and own.key < rtrim(?1) || '!'
    order by own.key limit ${sliceMax.entities}`)(parts.fieldsPrefix, from, parts.wordsPrefix);
  let bytes = 0;
  const [last] =
    (sizes as [string, number][]).find(([, size], at) =>
      (bytes += size) >= sliceMax.bytes || at === sliceMax.entities - 1
    ) ?? [];
  const rowsOf = query("select key, checksum, value from indexed where key >= ? and key < ?");
  const textsOf = (prefix: string): Texts => {
    const texts = new Map<string, string>();
    const below = last === undefined ? `${prefix.trimEnd()}!` : `${prefix}${last}\x01`;
    for (
      const [key, checksum, value] of rowsOf(prefix + from, below) as [string, number, string][]
    ) {
      if (parts.checksumOf(key, String(value)) !== checksum) {
        throw new Error(`the row ${JSON.stringify(key.slice(0, 1000))} is malformed`);
      }
      texts.set(key.slice(prefix.length), value);
    }
    return texts;
  };
  parts.updateEntities(parts, database, textsOf(parts.fieldsPrefix), () => {});
  parts.updateTokens(parts, database, textsOf(parts.wordsPrefix), () => {});
  if (last === undefined) database.exec("delete from list_build");
  else query("update list_build set next = ?")(`${last}\x01`);
  return true;
}

/** Returns a function that reads a `fields` row. */
function entityReaderOf(parts: ListParts): (text: string) => ReadEntity {
  const readJson = parts.makeReadJson(parts.stringEnd);
  const sortKeyOf = parts.makeSortKeyOf();
  return (text) => {
    const row = parts.fieldsRowOf(readJson(text));
    return { ...row, sortKeys: parts.sortKeysOf(row, sortKeyOf) };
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

/** For those of the keys that a table has: the row from which it has them, and a text's id. */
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
  // In key order, each page is read and written once.
  const keys = [...texts.keys()].sort();
  const former = parts.formerRowsOf(parts, database, "list_entity", keys);
  const entityOf = parts.entityReaderOf(parts);
  const changes: EntityChange[] = [];
  for (const key of keys) {
    const text = texts.get(key) ?? undefined;
    const formerText = former.get(key)?.text;
    if (text === formerText) continue;
    const [before, after] = [formerText, text].map((each) => each ? entityOf(each) : undefined);
    if (changes.push({ key, before, after }) % 64 === 0) rest();
  }
  const fieldOf = parts.fieldRegistryOf(parts, database);
  parts.writeEntityRows(parts, { database, fieldOf, rest }, changes);
  parts.writeValueRows(parts, { database, fieldOf, rest }, changes);
}

function writeEntityRows(
  parts: ListParts,
  { database, fieldOf, rest }: Writing,
  changes: readonly EntityChange[],
): void {
  const rows: Map<string, string | number>[] = [];
  const columns = new Set(["key"]);
  const deleted: string[] = [];
  for (const { key, after } of changes) {
    if (after === undefined) {
      deleted.push(key);
      continue;
    }
    const row = new Map<string, string | number>([["key", key]]);
    for (const [name, sortKeys] of after.sortKeys) {
      const { id, hasColumn } = fieldOf(name, after.sortable.includes(name), sortKeys.length > 1);
      if (!hasColumn) continue;
      const summand = parts.summandOf(after.fields, name);
      row.set(`c${id}`, sortKeys.join(""));
      if (summand !== undefined) row.set(`n${id}`, summand);
    }
    for (const column of row.keys()) columns.add(column);
    rows.push(row);
  }
  const run = parts.runInBatches.bind(null, database, rest);
  const names = [...columns];
  const values = rows.flatMap((row) => names.map((name) => row.get(name) ?? null));
  run(deleted, 1, (keys) => `delete from list_entity where key in (${keys})`);
  run(values, names.length, (rows) => `replace into list_entity (${names}) values ${rows}`);
}

function writeValueRows(
  parts: ListParts,
  { database, fieldOf, rest }: Writing,
  changes: readonly EntityChange[],
): void {
  const tallies = new Map<number, TallyChanges>();
  /** The parameters of the rows that one side of the changes has, and the other lacks. */
  const rowsOnlyIn = (own: "before" | "after", other: "before" | "after", change: 1 | -1) => {
    const byField = new Map<string, string[]>();
    for (const each of changes) {
      for (const [name, sortKeys] of each[own]?.sortKeys ?? []) {
        const others = each[other]?.sortKeys.get(name);
        if (sortKeys.length === 1 && sortKeys[0] === others?.[0]) continue;
        const kept = others && new Set(others);
        const rows = byField.getOrInsertComputed(name, () => []);
        for (const sortKey of sortKeys) if (!kept?.has(sortKey)) rows.push(sortKey + each.key);
      }
    }
    const parameters: unknown[] = [];
    for (const [name, rows] of byField) {
      const { id } = fieldOf(name, false, false);
      const ofField = tallies.getOrInsertComputed(id, () => new Map());
      for (const row of rows.sort()) {
        const sortKey = row.slice(0, row.indexOf(" ") + 1);
        const count = (ofField.get(sortKey)?.[0] ?? 0) + change;
        parameters.push(id, sortKey, row.slice(sortKey.length));
        ofField.set(sortKey, [count, -count]);
      }
    }
    return parameters;
  };
  const run = parts.runInBatches.bind(null, database, rest);
  const deletion = (rows: string) =>
    `delete from list_value where (field, value, key) in (select * from (values ${rows}))`;
  run(rowsOnlyIn("before", "after", -1), 3, deletion);
  run(
    rowsOnlyIn("after", "before", 1),
    3,
    (rows) => `insert or fail into list_value values ${rows}`,
  );
  const growth = changes.reduce((sum, each) => sum + Number(!each.before) - Number(!each.after), 0);
  tallies.set(parts.listLayout.totalField, new Map([["", [growth, -growth]]]));
  parts.updateTallies(parts, database, tallies, rest);
}

function updateTokens(parts: ListParts, database: Database, texts: Texts, rest: () => void): void {
  if (texts.size === 0) return;
  database.exec(`create virtual table if not exists list_token using fts5
    (tokens, content = '', contentless_delete = 1, detail = none, tokenize = ascii)`);
  const { tokenField, tokenLength } = parts.listLayout;
  const keys = [...texts.keys()].sort();
  const former = parts.formerRowsOf(parts, database, "list_text", keys);
  const tallies: TallyChanges = new Map();
  /** Counts the tokens of a text in or out, and returns them. */
  const tally = (words: string, id: number, change: 1 | -1): string[] => {
    const tokens = parts.tokensOf(words, tokenLength);
    for (const token of tokens) {
      const known = tallies.getOrInsertComputed(token, () => [0, 0]);
      known[0] += change;
      known[1] += change * id;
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
  parts.updateTallies(parts, database, new Map([[tokenField, tallies]]), rest);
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
  tallies: ReadonlyMap<number, TallyChanges>,
  rest: () => void,
): void {
  const changed: unknown[] = [];
  const lowered: unknown[] = [];
  for (const [field, changes] of tallies) {
    for (const value of [...changes.keys()].sort()) {
      const [count = 0, checksum = 0] = changes.get(value) ?? [];
      if (count !== 0 || checksum !== 0) changed.push(field, value, count, checksum);
      if (count < 0) lowered.push(field, value);
    }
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
