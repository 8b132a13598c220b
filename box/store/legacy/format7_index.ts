// Migrates the index of a store of format 7 or older, a slice in each empty transaction. First the
// tables of ../lists/ get all entities. Until then lists also read the old rows
// (core/host/inspect/legacy/format7_rows.ts), so those are deleted last.

import type { RowChange } from "../../../core/store.ts";
import type { Database } from "../database.ts";
import type { ListParts } from "../lists/update.ts";

const selectOldRows = `select 1 from indexed where key >= 'order [' and key < 'order!'
  union all select 1 from indexed where key >= 'value [' and key < 'value!'`;

/** A query that finds a row if the new tables lack entities, and no old rows stand in for them, as in a backup. */
export const selectUnserved = `select 1 from list_build where not exists (${selectOldRows})`;

/** A query that finds a row unless the migration has ended. The store must have the new tables. */
export const selectUnmigrated = `select 1 from list_build union all ${selectOldRows} limit 1`;

export function isOldIndexRow([table, key]: RowChange): boolean {
  return table === "indexed" && (key.startsWith("order [") || key.startsWith("value ["));
}

/** Migrates one slice of the index. Sent to the writer's thread as source code, so it must be self-contained. */
export function migrateIndexSlice(
  parts: ListParts & { readonly deleteOldIndexRows: typeof deleteOldIndexRows },
  database: Database,
): void {
  // Flushes wait for a slice.
  const most = { rows: 2048, length: 1_000_000 };
  if (!parts.hasListTables(database) || parts.buildListTables(parts, database, most)) return;
  parts.deleteOldIndexRows(parts, database);
}

/** Deletes a slice of the old rows, and returns whether there was one. Self-contained too. */
export function deleteOldIndexRows(parts: Pick<ListParts, "queryOf">, database: Database): boolean {
  for (const kind of ["order", "value"]) {
    const all = `key >= '${kind} [' and key < '${kind}!'`;
    const sql =
      `select max(key) from (select key from indexed where ${all} order by key limit 16384)`;
    const [last] = parts.queryOf(database, sql)()[0] ?? [];
    if (last === null) continue;
    for (const table of ["indexed", "indexed_checksums"]) {
      database.prepare(`delete from ${table} where key >= '${kind} [' and key <= ?`).run(last);
    }
    return true;
  }
  return false;
}
