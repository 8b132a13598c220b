// The SQLite tables of a store's index (core/store_index.ts). They follow from the `fields` and
// `words` rows, so nothing copies them, and any new file makes its own.
//
//   list_field   an id for each field name
//   list_entity  a short row for each entity, to scan. Field N has the column cN with its sort keys,
//                one after another, and nN with what it adds to a sum.
//   list_value   a row for each value of each entity, to look up and to sort
//   list_tally   the number of entities for each value and each token, and their total
//   list_text    an id for each entity that has words
//   list_token   FTS5: the ids for each token. The first words create it.
//   list_build   where the build of the index resumes, while it lacks entities of format 7
//
// These functions are sent to threads as source code, so they must be self-contained.

import type { Database } from "../database.ts";
import type { collectionsIn, IndexParts, inIndex } from "./indexes.ts";

/** What these functions use of the parts in update.ts. */
interface TableParts extends IndexParts {
  readonly collectionsIn: typeof collectionsIn;
  readonly inIndex: typeof inIndex;
  readonly createIndexTables: typeof createIndexTables;
}

export const listLayout = {
  /** Fields with higher ids get a column only once they are sortable, and only an order uses it. */
  columnsMax: 64,
  /** The `field` in `list_tally` of the tokens, and of the total, whose value is "". */
  tokenField: 0,
  totalField: -1,
  /** The most characters of a token. */
  tokenLength: 64,
  /** The most tokens whose changes a transaction collects in memory, before it writes them. */
  talliedAtOnce: 65_536,
} as const;

export interface ListField {
  readonly id: number;
  hasColumn: boolean;
  /** Whether any entity has ever had several values. */
  hasArrays: boolean;
}

/** Looks up a field. Its name is stored as JSON, since it need not be valid Unicode. */
export const selectField = "select id, has_column, has_arrays from list_field where name = ?";

export function hasListTables(database: Database): boolean {
  return database.prepare("select 1 from sqlite_schema where name = 'list_field'").get() !==
    undefined;
}

/** Creates empty tables for all indexes, in place of any that exist. */
export function createListTables(parts: TableParts, database: Database): void {
  const collections = parts.collectionsIn(parts, database);
  for (const collection of [undefined, ...collections]) {
    parts.createIndexTables(...parts.inIndex(parts, database, collection));
  }
  // The entities' tables are filled last, so their `list_build` tells whether all are complete.
  if (collections.length > 0) {
    database.exec("delete from list_build; insert into list_build values ('')");
  }
}

/**
 * Creates the empty tables of one index. A tally's `checksum` is the negative of its count, or for a
 * token the sum of its ids.
 */
export function createIndexTables(parts: TableParts, database: Database): void {
  for (const name of ["field", "entity", "value", "tally", "text", "token", "build"]) {
    database.exec(`drop table if exists list_${name}`);
  }
  database.exec(`
    create table list_field (id integer primary key, name text unique, has_column, has_arrays);
    create table list_entity (key text primary key) without rowid;
    create table list_value (field integer, value text, key text, primary key (field, value, key)) without rowid;
    create table list_tally (field integer, value text, count integer, checksum integer, primary key (field, value)) without rowid;
    create table list_text (id integer primary key, key text unique);
    create table list_build (next text)`);
  database.prepare(`insert into list_build
    select '' from indexed where key >= ?1 and key < rtrim(?1) || '!' limit 1`)
    .run(parts.fieldsPrefix);
}

/**
 * The distinct tokens of a `words` row. A run without spaces gives each pair of neighbouring
 * characters, and its last one, so each of its characters begins a token.
 */
export function tokensOf(words: string, lengthMax: number): string[] {
  const all = words === "" ? [] : words.slice(1, -1).split(" ");
  if (!words.includes("~") && all.every((word) => word.length <= lengthMax)) return all;
  const tokens = new Set<string>();
  for (const word of all) {
    if (word.startsWith("~")) {
      const [, ...characters] = word;
      characters.forEach((character, at) => tokens.add(character + (characters[at + 1] ?? "")));
    } else tokens.add([...word.slice(0, 2 * lengthMax)].slice(0, lengthMax).join(""));
  }
  return [...tokens];
}
