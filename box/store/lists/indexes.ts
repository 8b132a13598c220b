// A store has one index for its entities, and one for each collection of rows that declares any.
// Each has its own set of the tables of tables.ts. The SQL in this folder names those of the entities,
// and is renamed here for a collection.
//
// These functions are sent to threads as source code, so they call each other only through `parts`.

import type { Database, queryOf } from "../database.ts";

/** What these functions use of the parts in update.ts. */
export interface IndexParts {
  readonly fieldsPrefix: string;
  readonly wordsPrefix: string;
  readonly queryOf: typeof queryOf;
  readonly sqlOfCollection: typeof sqlOfCollection;
  indexPrefixOf(collection: string): string;
  collectionOfIndexRow(key: string): string | undefined;
}

/**
 * Renames the tables in SQL for a collection. SQLite ignores the case of a name, so each capital is escaped with `$`.
 */
export function sqlOfCollection(sql: string, collection: string): string {
  const start = `rows_${collection.replace(/[A-Z]/g, (capital) => `$${capital}`)}$`;
  return sql.replace(/\blist_/g, (name) => start + name);
}

/** The parts and the database with which the functions of this folder work on one index. */
export function inIndex<Parts extends IndexParts>(
  parts: Parts,
  database: Database,
  collection: string | undefined,
): readonly [Parts, Database] {
  if (collection === undefined) return [parts, database];
  const prefix = parts.indexPrefixOf(collection);
  const { fieldsPrefix, wordsPrefix } = parts;
  return [{ ...parts, fieldsPrefix: prefix + fieldsPrefix, wordsPrefix: prefix + wordsPrefix }, {
    exec: (sql) => database.exec(parts.sqlOfCollection(sql, collection)),
    prepare: (sql) => database.prepare(parts.sqlOfCollection(sql, collection)),
    close: () => database.close(),
  }];
}

/** The collections that have tables, or rows from which tables are derived. */
export function collectionsIn(parts: IndexParts, database: Database): string[] {
  const tables = "select name from sqlite_schema where name glob 'rows_*$list_field'";
  const names = new Set(
    parts.queryOf(database, tables)()
      .map(([name]) => String(name).slice("rows_".length, -"$list_field".length))
      .map((name) => name.replaceAll("$", "")),
  );
  const firstKey = parts.queryOf(database, "select min(key) from indexed where key >= ?");
  for (let from = parts.indexPrefixOf("A");;) {
    const collection = parts.collectionOfIndexRow(String(firstKey(from)[0]?.[0]));
    if (collection === undefined) return [...names];
    names.add(collection);
    from = `${parts.indexPrefixOf(collection)}~`;
  }
}
