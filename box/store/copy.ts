// Writes a copy of a store row by row. Unlike a copy of the file, it has no free pages.

import { finish } from "../../core/data/capture.ts";
import { digestOfRow, formatLostEntity } from "../../core/host/records/entity_row.ts";
import { sumKey } from "../../core/host/rows/digests.ts";
import {
  countsAsLoss,
  fitToLoss,
  isDerived,
  lostKeyOf,
  type LostRow,
} from "../../core/host/store/lost_rows.ts";
import { metaKey, readMeta } from "../../core/host/store/meta.ts";
import { keysIn, type RowChange, storeError, type Table, tables } from "../../core/store.ts";
import { lostChecksum } from "../../core/store_check.ts";
import { exists } from "../if_there.ts";
import { FileStore } from "./folder.ts";
import { isLoss, parseLine } from "./row_lines.ts";
import { loadModules } from "./database.ts";
import { isOldIndexRow } from "./legacy/format7_index.ts";
import { createListTables, hasListTables } from "./lists/tables.ts";
import { listParts } from "./lists/update.ts";
import { openToWrite } from "./sqlite.ts";

/** How many characters of rows share a transaction of a copy. */
const batchLength = 8_000_000;

/** Writes a new store from the lines of row_lines.ts. */
export class StoreCopy implements Disposable {
  readonly #store: FileStore;
  #changes: RowChange[] = [];
  #length = 0;
  /** The incomplete last line of the text so far. */
  #rest = "";
  /** The rows whose latest lines say that they are lost. */
  readonly #lost = new Map<string, LostRow>();
  /** Whether the copy derives its own index, and needs none of the rows of format 7. */
  #hasListTables = false;

  constructor(folder: string, name: string) {
    this.#store = new FileStore(folder, name);
  }

  /** Appends a chunk of the text, which may end inside a line. */
  write(text: string): void {
    const lines = text.split("\n");
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop() ?? "";
    for (const line of lines) {
      const change = parseLine(line);
      this.#hasListTables ||= listParts.setsIndexedFormat(listParts, change);
      // The old rows still have the values of deleted entities, which would stay in free pages.
      if (this.#hasListTables && isOldIndexRow(change)) continue;
      const row: LostRow = [change[0], change[1]];
      this.#changes.push(change);
      if (isLoss(change)) this.#lost.set(lostKeyOf(row), row);
      else if (this.#lost.size > 0) this.#lost.delete(lostKeyOf(row));
      this.#length += line.length + 100;
    }
    if (this.#length >= batchLength) this.#commit();
  }

  /** Commits the remaining rows and closes the copy, which leaves one durable file. */
  finish(): void {
    if (this.#rest !== "") throw new Error("Cannot copy a store: its last row is not whole");
    this.#commit();
    // A replica's metadata may still record damage although no row is lost, if another replica has
    // supplied the lost entities. That note must be removed too.
    if (this.#lost.size > 0 || this.#store.get("meta", metaKey)?.includes('"damage":"')) {
      settleLosses(this.#store, [...this.#lost.values()]);
    }
    // The source may have been migrated during the copy, which then lacks some of the old rows.
    while (this.#store.reader?.isMigrating) this.#store.commit([]);
    this.#store.close();
    // SQLite reports no failure of its last checkpoint, but leaves the log.
    if (exists(`${this.#store.path}-wal`)) {
      throw new Error(
        `Cannot write "${this.#store.path}": its write-ahead log is left over. Check the disk`,
      );
    }
  }

  [Symbol.dispose](): void {
    this.#store.close();
  }

  #commit(): void {
    this.#store.commit(this.#changes);
    [this.#changes, this.#length] = [[], 0];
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
  const entities = keysIn(store, "entity").reduce((count) => count + 1, 0);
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
    if (table === "indexed" && hasListTables(database)) createListTables(database);
  }
  for (const [table, rows] of Map.groupBy(lost, ([table]) => table)) {
    for (const start of [`${table} set value = '',`, `${table}_checksums set`]) {
      const update = database.prepare(`update ${start} checksum = ? where key = ?`);
      for (const [, key] of rows) update.run(lostChecksum, key);
    }
  }
  database.exec("commit");
}
