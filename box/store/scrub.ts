// Checks a slice of a store, so that damage is found before a request needs the row, and before a second replica has it too.
// Each slice has a connection of its own: its cache is empty, and no transaction lasts longer than the slice.

import type { Database, Modules } from "./sqlite.ts";

/** Where a scrub goes on: the tables that are left, and the next key of the first. */
export interface ScrubCursor {
  readonly tables: readonly string[];
  readonly from: string;
}

/**
 * Returns the next cursor, or says what is damaged. The slice after the last table checks SQLite's own structures, and
 * returns null. It runs in the writer's thread, as text, and so uses nothing outside of itself.
 */
export function scrubSlice(
  { DatabaseSync, checksumOf }: Modules,
  path: string,
  { tables, from }: ScrubCursor,
  lostChecksum: number,
): ScrubCursor | string | null {
  const left = { rows: 2000, length: 4_000_000 };
  // SQLite checks a file only as a whole. In a larger one, a write finds damage to the list of free pages.
  const wholePagesMax = 2048;
  let opened: Database | undefined;
  try {
    const database = opened = new DatabaseSync(path, { readOnly: true });
    const query = (sql: string) => {
      const statement = database.prepare(sql);
      statement.setReturnArrays(true);
      return (...values: unknown[]) => statement.all(...values) as unknown[][];
    };
    const first = (sql: string) => query(sql)()[0]?.[0];
    database.exec("pragma busy_timeout = 1000; begin");
    if (tables.length === 0) {
      if (Number(first("pragma page_count")) > wholePagesMax) return null;
      const verdict = String(first("pragma integrity_check(1)"));
      return verdict === "ok" ? null : verdict.replaceAll("\n", " ");
    }
    const isChecked = first("select 1 from sqlite_schema where name = 'checked'") &&
      first("select 1 from checked");
    // Flushes wait for the slice, and on a cold disk each row takes a read of its own.
    const endsAt = performance.now() + 100;
    for (const [index, table] of tables.entries()) {
      const scan = (columns: string) =>
        query(`select ${columns} where key >= ? order by key limit ${left.rows + 1}`)(from);
      const keys = scan(`key from ${table}`);
      const listed = scan(`key, checksum from ${table}${isChecked ? "_checksums" : ""}`);
      const find = query(`select checksum, value from ${table} where key = ?`);
      for (let at = 0; at < Math.max(keys.length, listed.length); at++) {
        const [key, expected] = listed[at] ?? keys[at] ?? [];
        const wrong = (what: string) =>
          `the row ${JSON.stringify(String(key).slice(0, 1000))} of table ${table} ${what}`;
        const [checksum, value] = find(key)[0] ?? [];
        if (
          typeof key !== "string" || key < from || key !== keys[at]?.[0] || checksum !== expected
        ) {
          return wrong("disagrees with its checksum table");
        }
        from = key;
        const isLate = at > 0 && at % 64 === 0 && performance.now() > endsAt;
        if (left.rows-- === 0 || left.length < 0 || isLate) {
          return { tables: tables.slice(index), from };
        }
        if (checksum === lostChecksum) continue;
        if (typeof value !== "string" || checksumOf(key, value) !== checksum) {
          return wrong("has a wrong checksum");
        }
        left.length -= value.length;
      }
      from = "";
    }
    return { tables: [], from };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    // These say nothing about the file, and the next pass tries again.
    return /locked|unable to open|is full|out of memory/.test(why) ? null : why;
  } finally {
    opened?.close();
  }
}
