// Chooses whether a table has row ids. One without them is cheaper for short rows, so each table but `entity` begins as
// one. But SQLite reads all of a long row there to compare its key, and gives it an overflow page of its own. So a
// table gets row ids with its first long row. Queries are the same for both.
//
// These functions are sent to threads as source code, so they call each other only through `parts`.

import type { Database } from "./database.ts";

export interface RowIdParts {
  readonly addRowIds: typeof addRowIds;
  readonly fitTable: typeof fitTable;
  readonly hasRowIds: typeof hasRowIds;
  readonly misfitLengthOf: typeof misfitLengthOf;
}

export const rowIdParts: RowIdParts = { addRowIds, fitTable, hasRowIds, misfitLengthOf };

function hasRowIds(database: Database, table: string): boolean {
  const index = `sqlite_autoindex_${table}_1`;
  return database.prepare("select 1 from sqlite_schema where name = ?").get(index) !== undefined;
}

/** Copies a table into one with row ids, within the caller's transaction. */
function addRowIds(database: Database, table: string): void {
  const triggers = database
    .prepare("select sql from sqlite_schema where type = 'trigger' and tbl_name = ?")
    .all(table) as { sql: string }[];
  database.exec(`alter table ${table} rename to former;
    create table ${table} (key text primary key, checksum integer, value text);
    insert or fail into ${table} select key, checksum, value from former;
    drop table former`);
  for (const { sql } of triggers) database.exec(sql);
}

/**
 * The characters of those rows that are too long for a table; 0 if it has row ids.
 *
 * @param rows The key, the checksum and the value of each row, one after another.
 */
function misfitLengthOf(
  parts: RowIdParts,
  database: Database,
  table: string,
  rows: readonly unknown[],
): number {
  if (parts.hasRowIds(database, table)) return 0;
  // A row of more than 1,002 bytes overflows, and its header and its checksum take up to 12.
  const room = new Uint8Array(990);
  const encoder = new TextEncoder();
  let longLength = 0;
  for (let at = 0; at < rows.length; at += 3) {
    const key = String(rows[at]);
    const value = String(rows[at + 2]);
    const length = key.length + value.length;
    if (3 * length <= room.length) continue;
    if (length > room.length || encoder.encodeInto(key + value, room).read < length) {
      longLength += length;
    }
  }
  return longLength;
}

/**
 * Gives a table row ids if any of the rows that it is about to get is long.
 *
 * @param rows As in {@linkcode misfitLengthOf}.
 * @param isUrgent Whether a flush waits for this. It then copies only a table that is
 * small, or in proportion to the long rows, and leaves any other to a rewrite.
 */
function fitTable(
  parts: RowIdParts,
  database: Database,
  table: string,
  rows: readonly unknown[],
  isUrgent: boolean,
): void {
  const longLength = parts.misfitLengthOf(parts, database, table, rows);
  if (longLength === 0) return;
  if (isUrgent) {
    const bytesMax = Math.min(16_000_000 + 32 * longLength, 256_000_000);
    // Copying a row takes as long as copying this many more bytes.
    const rowBytes = 128;
    const rowsMax = Math.ceil(bytesMax / rowBytes);
    const hasMany = `select 1 from ${table}_checksums limit 1 offset ${rowsMax}`;
    const isLarge = `select 1 from (select sum(octet_length(value) + ${rowBytes}) as bytes
      from ${table}) where bytes > ${bytesMax}`;
    if (database.prepare(hasMany).get() || database.prepare(isLarge).get()) return;
  }
  parts.addRowIds(database, table);
}
