// Writes a new store from the rows of another. Unlike a copy of the file, it has no deleted text.
//
// A copy counts only once it is finished, so SQLite keeps no journal for it. Its list tables stay
// empty, since only a box reads them: a restore fills them with `indexCopy`, and a box that is
// started on a backup's own folder does so before it serves.

import { finish } from "../../core/data/capture.ts";
import { messageOf } from "../../core/error.ts";
import { digestOfRow, formatLostEntity } from "../../core/host/records/entity_row.ts";
import { sumKey } from "../../core/host/rows/digests.ts";
import {
  countsAsLoss,
  fitToLoss,
  isDerived,
  lostKeyOf,
  type LostRow,
} from "../../core/host/store/lost_rows.ts";
import { metaKey, readMeta, recordsDamage } from "../../core/host/store/meta.ts";
import { keysIn, type RowChange, storeError, type Table, tables } from "../../core/store.ts";
import { lostChecksum } from "../../core/store_check.ts";
import { exists } from "../if_there.ts";
import { FileStore } from "./folder.ts";
import { isLoss, parseLine } from "./row_lines.ts";
import { type Database, loadModules, queryOf, runInBatches } from "./database.ts";
import { writeError } from "./errors.ts";
import { deleteOldIndexRows, isOldIndexRow } from "./legacy/format7_index.ts";
import { createListTables, hasListTables, listLayout } from "./lists/tables.ts";
import { listParts } from "./lists/update.ts";
import { rowIdParts } from "./row_ids.ts";
import { openToWrite, openWithoutJournal } from "./sqlite.ts";
import { loadCommitParts } from "./transaction.ts";
import { isOwnedKey } from "../../core/contract/owned_keys.ts";

/** How many characters of rows are inserted at once. */
const batchLength = 500_000;

/** How much of a copy is synced at once. One long sync would delay the boxes that use the same disk. */
export const syncLength = 2_000_000;

/** Writes a new store from changes of rows, in any order. */
export class StoreCopy implements Disposable {
  readonly #store: FileStore;
  readonly #checksumOf = loadModules().checksumOf;
  #database: Database | undefined;
  /** The key, the checksum and the value of each row that is still to be inserted. */
  readonly #waiting = new Map<Table, unknown[]>();
  #waitingLength = 0;
  #unsyncedLength = 0;
  /** The incomplete last line of the text so far. */
  #rest = "";
  /** The rows whose latest changes say that they are lost. */
  readonly #lost = new Map<string, LostRow>();
  /** Whether the copy gets list tables, and needs none of the index rows of format 7. */
  #hasListTables = false;
  #isComplete = false;

  constructor(folder: string, name: string) {
    this.#store = new FileStore(folder, name);
  }

  /** Appends a chunk of the lines of row_lines.ts, which may end inside a line. */
  write(text: string): void {
    const lines = text.split("\n");
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop() ?? "";
    this.apply(lines.map(parseLine));
  }

  apply(changes: readonly RowChange[]): void {
    const deleted = new Map<Table, Set<string>>();
    for (const change of changes) {
      const [table, key, value] = change;
      this.#hasListTables ||= listParts.setsIndexedFormat(listParts, change);
      // The old rows still have the values of deleted entities.
      if (this.#hasListTables && isOldIndexRow(change)) continue;
      if (isLoss(change)) this.#lost.set(lostKeyOf([table, key]), [table, key]);
      else if (this.#lost.size > 0) this.#lost.delete(lostKeyOf([table, key]));
      if (value === null) {
        deleted.getOrInsertComputed(table, () => new Set()).add(key);
        continue;
      }
      deleted.get(table)?.delete(key);
      this.#waiting.getOrInsertComputed(table, () => [])
        .push(key, this.#checksumOf(key, value), value);
      this.#waitingLength += key.length + value.length + 20;
    }
    if (deleted.size === 0 && this.#waitingLength < batchLength) return;
    this.#writing((database) => {
      this.#insertWaiting(database);
      for (const [table, keys] of deleted) {
        const deletion = (keys: string) => `delete from ${table} where key in (${keys})`;
        runInBatches(database, () => {}, [...keys], 1, deletion);
      }
    });
  }

  /** Writes the remaining rows and closes the copy, which leaves one durable file. */
  finish(): void {
    if (this.#rest !== "") throw new Error("Cannot copy a store: its last row is not whole");
    if (!this.#isComplete) this.#complete();
    this.#store.written();
    // A replica's metadata may still record damage although no row is lost, if another replica has
    // supplied the lost entities. That note must be removed too.
    if (this.#lost.size > 0 || recordsDamage(this.#store.get("meta", metaKey))) {
      settleLosses(this.#store, [...this.#lost.values()]);
    }
    this.#store.close();
    // SQLite reports no failure of its last checkpoint, but leaves the log.
    if (exists(`${this.#store.path}-wal`)) {
      throw new Error(
        `Cannot write "${this.#store.path}": its write-ahead log is left over. Check the disk`,
      );
    }
  }

  get path(): string {
    return this.#store.path;
  }

  [Symbol.dispose](): void {
    this.#database?.close();
    this.#database = undefined;
    this.#store.close();
  }

  /** Adds the tables that follow from the rows, and closes the connection. */
  #complete(): void {
    this.#writing((database) => {
      this.#insertWaiting(database);
      if (this.#hasListTables) {
        // The source may have been migrated during the copy, which then has some of the old rows.
        while (deleteOldIndexRows(listParts, database));
        createListTables(loadCommitParts(), database);
      }
      for (const table of tables) {
        database.exec(
          `insert into ${table}_checksums select key, checksum from ${table} order by key`,
        );
      }
      database.exec("insert or ignore into checked values (1)");
      this.#database = undefined;
      closeCopy(database);
    });
    this.#isComplete = true;
  }

  #writing(write: (database: Database) => void): void {
    writingTo(this.path, () => write(this.#database ??= openCopy(this.path)));
  }

  #insertWaiting(database: Database): void {
    for (const [table, rows] of this.#waiting) {
      const upsert = (rows: string) =>
        `insert or fail into ${table} values ${rows}
        on conflict (key) do update set checksum = excluded.checksum, value = excluded.value`;
      rowIdParts.fitTable(rowIdParts, database, table, rows, false);
      runInBatches(database, () => {}, rows, 3, upsert);
    }
    this.#waiting.clear();
    this.#unsyncedLength += this.#waitingLength;
    this.#waitingLength = 0;
    if (this.#unsyncedLength < syncLength) return;
    database.exec("commit; begin");
    this.#unsyncedLength = 0;
  }
}

/** Fills the list tables of a finished copy. Yields the number of entities so far after each slice. */
export function* indexCopy(path: string): Generator<number, void> {
  const parts = loadCommitParts();
  const database = writingTo(path, () => openCopy(path));
  const total = `select count from list_tally where field = ${listLayout.totalField}`;
  using unfinished = new DisposableStack();
  unfinished.defer(() => database.close());
  while (writingTo(path, () => parts.buildListTables(parts, database))) {
    yield Number(queryOf(database, total)()[0]?.[0] ?? 0);
  }
  unfinished.move();
  writingTo(path, () => closeCopy(database));
}

function writingTo<T>(path: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    throw writeError(path, messageOf(error));
  }
}

/** Opens a copy, and begins a transaction that cannot be rolled back. */
function openCopy(path: string): Database {
  const database = openWithoutJournal({ ...loadModules(), openToWrite }, path, tables);
  try {
    // The rows that change during a backup must not stay in free pages.
    database.exec("pragma secure_delete = on; begin");
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

function closeCopy(database: Database): void {
  try {
    database.exec("commit; pragma journal_mode = wal");
  } finally {
    database.close();
  }
}

/**
 * Makes the copy of a damaged store usable. An unreplicated store ends up as after a salvage. A
 * replica's store must not look damaged, or its group would wait forever for an intact copy. So its
 * lost entities get placeholder rows, and its other lost rows are deleted. In both cases, `meta`
 * lists the losses.
 *
 * @param marked The rows of the copy whose value is only a marker for a lost row.
 */
function settleLosses(store: FileStore, marked: readonly LostRow[]): void {
  const { damage: _, ...meta } = readMeta(store, store.name);
  const lost = marked.filter((row) => !isDerived(...row));
  const emptied = tables.filter((table) =>
    isDerived(table, "") && marked.some(([of]) => of === table)
  );
  const isSalvaged = meta.group === undefined &&
    marked.every((row) => store.get("meta", lostKeyOf(row)) !== undefined);
  store.whileClosed(() => markInFile(store.path, lost, emptied));
  if (isSalvaged) return;
  const entities = keysIn(store, "entity").reduce(
    (count, key) => count + Number(!(meta.hasOwned && isOwnedKey(key))),
    0,
  );
  if (entities < meta.entities) {
    throw storeError(
      store.name,
      `it has lost ${meta.entities - entities} entities whose keys are unknown`,
    );
  }
  store.commit(lost.map((row) => ["meta", lostKeyOf(row), ""]));
  store.commit(finish(fitToLoss(store, { ...meta, entities }, emptied)));
  if (meta.group === undefined) return;
  const entity = formatLostEntity(meta.group.version);
  store.commit(
    lost.filter(countsAsLoss).map((
      [table, key],
    ): RowChange => [table, key, table === "entity" ? entity : null]),
  );
  const sum = keysIn(store, "entity").reduce(
    (sum, key) => (sum + digestOfRow(store.get("entity", key))) >>> 0,
    0,
  );
  store.commit([["meta", sumKey, String(sum)]]);
}

function markInFile(path: string, lost: readonly LostRow[], emptied: readonly Table[]): void {
  using open = new DisposableStack();
  const database = open.adopt(openToWrite(loadModules(), path, tables), (each) => each.close());
  database.exec("begin");
  for (const table of emptied) {
    database.exec(`delete from ${table}; delete from ${table}_checksums`);
    if (table === "indexed" && hasListTables(database)) {
      createListTables(loadCommitParts(), database);
    }
  }
  for (const [table, rows] of Map.groupBy(lost, ([table]) => table)) {
    for (const start of [`${table} set value = '',`, `${table}_checksums set`]) {
      const update = database.prepare(`update ${start} checksum = ? where key = ?`);
      for (const [, key] of rows) update.run(lostChecksum, key);
    }
  }
  database.exec("commit");
}
