// Writes one transaction to a store's file, while its changes arrive in parts. Most rows are written
// in batches as they come, so the writer's thread never holds a whole flush. Readers see none of
// them before the commit.
//
// These functions are sent to threads as source code, so they call each other only through `parts`.

import type { RowChange, Table } from "../../core/store.ts";
import { type Database, loadModules, type SqliteModules } from "./database.ts";
import { deleteOldIndexRows, migrateIndexSlice } from "./legacy/format7_index.ts";
import { listParts } from "./lists/update.ts";
import { rowIdParts } from "./row_ids.ts";

/** The functions that a transaction needs besides the modules, collected so that they can be sent to a thread. */
export const commitParts = {
  ...listParts,
  ...rowIdParts,
  beginTransaction,
  deleteOldIndexRows,
  migrateIndexSlice,
  sortedChanges,
  writeTable,
};

export type CommitParts = typeof commitParts & SqliteModules;

export const loadCommitParts = (): CommitParts => ({ ...loadModules(), ...commitParts });

/** An open transaction. If a method throws, the transaction is rolled back, and must not be used again. */
export interface StoreTransaction {
  /**
   * Takes the next changes. They may come in any order, but fewer pages are written if the parts
   * follow the order of their keys.
   */
  add(changes: readonly RowChange[]): void;
  commit(lastChanges: readonly RowChange[]): void;
}

/** Writes a whole transaction. `rest` is as in {@linkcode beginTransaction}. */
export function commitTo(
  parts: CommitParts,
  database: Database,
  changes: readonly RowChange[],
  rest = () => {},
): void {
  parts.beginTransaction(parts, database, rest).commit(changes);
}

/** @param rest Called between statements, so that the caller can pause. */
function beginTransaction(
  parts: CommitParts,
  database: Database,
  rest: () => void,
): StoreTransaction {
  const batchMin = { rows: 1024, length: 1_000_000 };
  const unwritten = new Map<Table, RowChange[]>();
  // These tables are written at the commit, since the list tables are derived from them, in other orders.
  const listSources: readonly Table[] = ["meta", "indexed"];
  const waiting = new Set(listSources);
  let batch = { rows: 0, length: 0 };
  let count = 0;
  const take = (changes: readonly RowChange[]): void => {
    count += changes.length;
    for (const change of changes) {
      const table = change[0];
      (unwritten.get(table) ?? unwritten.getOrInsert(table, [])).push(change);
      if (waiting.has(table)) continue;
      batch.rows++;
      batch.length += change[2]?.length ?? 0;
    }
  };
  const add = (changes: readonly RowChange[]): void => {
    take(changes);
    if (batch.rows < batchMin.rows && batch.length < batchMin.length) return;
    batch = { rows: 0, length: 0 };
    for (const [table, own] of unwritten) {
      if (waiting.has(table)) continue;
      const sorted = parts.sortedChanges(own);
      if (parts.writeTable(parts, database, table, sorted, { rest, isLast: false })) {
        unwritten.delete(table);
      } else waiting.add(table);
    }
  };
  const commit = (changes: readonly RowChange[]): void => {
    take(changes);
    for (const [table, own] of unwritten) unwritten.set(table, parts.sortedChanges(own));
    const sources = listSources.map((table) => unwritten.get(table) ?? []);
    if (count === 0) parts.migrateIndexSlice(parts, database);
    else parts.updateListTables(parts, database, sources.flat(), rest);
    for (const [table, sorted] of unwritten) {
      parts.writeTable(parts, database, table, sorted, { rest, isLast: true });
    }
    // Let the write-ahead log keep a page of space for each row, since the next transaction is likely
    // to be as large.
    database.exec(`pragma journal_size_limit = ${4096 * Math.max(16_384, count)}`);
    database.exec("insert or ignore into checked values (1)");
    database.exec("commit");
  };
  const orRollBack = (act: typeof add) => (changes: readonly RowChange[]): void => {
    try {
      act(changes);
    } catch (error) {
      try {
        database.exec("rollback");
      } catch {
        // After some errors, SQLite has already rolled back.
      }
      throw error;
    }
  };
  database.exec("begin immediate");
  return { add: orRollBack(add), commit: orRollBack(commit) };
}

/**
 * The last change of each row of one table. In their order, each page is read and written once, even
 * if the cache cannot hold them all.
 */
function sortedChanges(changes: readonly RowChange[]): RowChange[] {
  return changes.toSorted((a, b) => a[1] < b[1] ? -1 : a[1] === b[1] ? 0 : 1)
    .filter((change, at, sorted) => change[1] !== sorted[at + 1]?.[1]);
}

/**
 * Writes a result of {@linkcode sortedChanges} to a table and its checksum table. Writes nothing
 * and returns false if the table may need row ids, and further changes may follow, since all of its
 * long rows together decide that.
 */
function writeTable(
  parts: CommitParts,
  database: Database,
  table: Table,
  changes: readonly RowChange[],
  { rest, isLast }: { readonly rest: () => void; readonly isLast: boolean },
): boolean {
  const deleted: string[] = [];
  const rows: unknown[] = [];
  const checksums: unknown[] = [];
  for (const [, key, value] of changes) {
    if (value === null) {
      deleted.push(key);
      continue;
    }
    const checksum = parts.checksumOf(key, value);
    rows.push(key, checksum, value);
    if (checksums.push(key, checksum) % 128 === 0) rest();
  }
  if (isLast) parts.fitTable(parts, database, table, rows, true);
  else if (parts.misfitLengthOf(parts, database, table, rows) > 0) return false;
  const runFor = parts.runInBatches.bind(null, database, rest);
  // With "or fail", SQLite keeps no journal for each statement. An error rolls the whole transaction back.
  const upsert = (name: string, rows: string) =>
    `insert or fail into ${name} values ${rows} on conflict (key) do update set checksum = excluded.checksum`;
  runFor(deleted, 1, (keys) => `delete from ${table} where key in (${keys})`);
  runFor(rows, 3, (rows) => `${upsert(table, rows)}, value = excluded.value`);
  runFor(deleted, 1, (keys) => `delete from ${table}_checksums where key in (${keys})`);
  runFor(checksums, 2, (rows) => upsert(`${table}_checksums`, rows));
  return true;
}
