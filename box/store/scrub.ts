// Scrubs a store in slices, to find damage before a request needs the row, and before a second
// replica is damaged too. Each slice opens its own connection, so its cache is empty and its
// transaction is short.
//
// These functions are sent to threads as source code, so they must be self-contained.

import type { ChecksummedRow, Database } from "./database.ts";
import type { ListScrubParts } from "./lists/scrub.ts";

/** Where a scrub resumes: the remaining tables, and the next key in the first of them. */
export interface ScrubCursor {
  readonly tables: readonly string[];
  readonly from: string;
}

/** Returns a scan of a table, which throws at the first row that its checksum table does not confirm. No value is checked. */
export function scannerOf(database: Database, table: string, hasChecksumTable = true) {
  const query = (sql: string) => {
    const statement = database.prepare(sql);
    statement.setReturnArrays(true);
    return (...values: unknown[]) => statement.all(...values) as unknown[][];
  };
  const range = "where key >= ? order by key limit ? + 0";
  const checksums = hasChecksumTable ? `${table}_checksums` : table;
  const scanKeys = query(`select key from ${table} ${range}`);
  const scanChecksums = query(`select key, checksum from ${checksums} ${range}`);
  const find = query(`select checksum, value from ${table} where key = ?`);
  return function* (from: string, limit: number): Generator<ChecksummedRow, void> {
    const keys = scanKeys(from, limit);
    const listed = scanChecksums(from, limit);
    for (let at = 0; at < Math.max(keys.length, listed.length); at++) {
      const [key, expected] = listed[at] ?? keys[at] ?? [];
      const [checksum, value] = find(key)[0] ?? [];
      const isConfirmed = key === keys[at]?.[0] && expected !== undefined && checksum === expected;
      if (typeof key !== "string" || key < from || !isConfirmed) {
        const row = `the row ${JSON.stringify(String(key).slice(0, 1000))} of table ${table}`;
        throw new Error(`${row} disagrees with its checksum table`, { cause: "damage" });
      }
      from = key;
      yield [key, checksum, value] as ChecksummedRow;
    }
  };
}

/**
 * Checks one slice, and returns the next cursor. Throws if it finds damage. The slice after the
 * last table checks SQLite's own structures, and returns null.
 */
export function scrubSlice(
  parts: ListScrubParts & { readonly scannerOf: typeof scannerOf; readonly lostChecksum: number },
  path: string,
  { tables, from }: ScrubCursor,
): ScrubCursor | null {
  const left = { rows: 128, length: 500_000 };
  // SQLite's integrity check cannot be split up, so it is skipped for files with more pages. In
  // those, a write finds any damage to the list of free pages.
  const wholePagesMax = 2048;
  const database = new parts.DatabaseSync(path, { readOnly: true });
  const first = (sql: string) => Object.values(database.prepare(sql).get() ?? {})[0];
  try {
    database.exec("pragma busy_timeout = 1000; begin");
    if (tables.length === 0) {
      if (Number(first("pragma page_count")) > wholePagesMax) return null;
      const verdict = String(first("pragma integrity_check(1)"));
      if (verdict === "ok") return null;
      throw new Error(verdict.replaceAll("\n", " "));
    }
    const isChecked = first("select 1 from sqlite_schema where name = 'checked'") === 1 &&
      first("select 1 from checked") === 1;
    // Flushes wait for the slice, and on a cold disk each row takes a read of its own.
    const endsAt = performance.now() + 100;
    for (const [index, table] of tables.entries()) {
      if (table.startsWith("list_")) {
        const next = parts.scrubListSlice(parts, database, table, index === 0 ? from : "");
        if (next !== undefined) return { tables: tables.slice(index), from: next };
        continue;
      }
      const scan = parts.scannerOf(database, table, isChecked);
      let count = 0;
      for (const [key, checksum, value] of scan(index === 0 ? from : "", left.rows + 1)) {
        const isLate = count++ >= 64 && performance.now() > endsAt;
        if (left.rows-- === 0 || left.length < 0 || isLate) {
          return { tables: tables.slice(index), from: key };
        }
        if (checksum === parts.lostChecksum) continue;
        if (typeof value !== "string" || parts.checksumOf(key, value) !== checksum) {
          const row = `the row ${JSON.stringify(key.slice(0, 1000))} of table ${table}`;
          throw new Error(`${row} has a wrong checksum`);
        }
        left.length -= value.length;
      }
    }
    return { tables: [], from: "" };
  } finally {
    database.close();
  }
}
