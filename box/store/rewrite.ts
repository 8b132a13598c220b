// Replaces the file of a store by a new one with the same rows, while its box runs. Only a new file is sure to have no
// deleted text: SQLite leaves that in free pages, in the unused parts of pages, and in its write-ahead log.
//
//   copy slices, and again the rows that change -> pause the flushes -> close both files -> rename -> open
//
// A thread reads the store through its own connection, so flushes continue meanwhile. Rows keep
// their stored checksums, since recomputing them would hide damage. The tables of the index are
// derived anew, so they have neither the damage nor the deleted tokens of the old ones. That also
// completes the migration of an index. SQLite's `attach` and `vacuum` would copy faster, but Deno
// allows them only to a program with all permissions.

import { type RowChange, type Table, tables } from "../../core/store.ts";
import { pause } from "../../transport/pause.ts";
import { exists } from "../if_there.ts";
import { draftOf, installDraft, removeDraft, requireWholeDraft } from "./draft.ts";
import { isFileFault, readError } from "./errors.ts";
import { rowIdParts } from "./row_ids.ts";
import { scannerOf } from "./scrub.ts";
import { type ChecksummedRow, type Database, loadModules } from "./database.ts";
import { isOldIndexRow } from "./legacy/format7_index.ts";
import { listParts } from "./lists/update.ts";
import { openToWrite, openWithoutJournal } from "./sqlite.ts";
import { Thread, type ThreadHandlers } from "./thread.ts";
import { assert } from "../../core/error.ts";
import { systemHas } from "../system.ts";

type DraftRequest =
  /** Copies the next rows. */
  | { readonly kind: "slice" }
  /** Updates the copied rows that have since changed in the store. */
  | { readonly kind: "changed"; readonly rows: readonly (readonly [Table, string])[] }
  /** Closes both files, which makes the draft one durable file. A later request opens them again. */
  | { readonly kind: "close" };

export interface DraftProgress {
  /** How many rows have been copied so far, and how many the store had at first. */
  rows: number;
  total: number;
  /** How many of the copied rows have a wrong checksum. The draft keeps them unchanged. */
  damaged: number;
  isComplete: boolean;
}

interface RewriteProgress extends Readonly<DraftProgress> {
  /** Whether the draft is complete, and a reader of the old file delays the swap. */
  readonly waitsForReader: boolean;
}

export interface RewriteOptions {
  readonly signal?: AbortSignal;
  /** Called after each slice, and while a reader delays the swap. Throwing cancels the rewrite. */
  readonly onProgress?: (progress: RewriteProgress) => void | Promise<void>;
}

/** What a rewrite needs of a store that is in use. */
interface RewrittenStore {
  readonly path: string;
  observer: ((changes: readonly RowChange[]) => Promise<unknown>) | undefined;
  whileClosed<T>(act: () => T): T;
}

/** What a rewrite needs of the other users of its store. */
interface StoreUsers {
  /** Whether another reader in this process, such as a backup, has the file open. */
  isViewed(): boolean;
  /** Pauses the flushes, has the writer's thread close the file, and then runs `act`. */
  withoutWriter<T>(act: () => Promise<T>): Promise<T>;
}

/** The pause between attempts to replace a file that is being read, and the most attempts. */
const retries = { ms: 250, countMax: 40 };

/** How much of the old file is freed at once. Freeing all of it would delay the journal's syncs. */
const freedBytes = 16 * 1024 * 1024;

const threadParts = {
  ...listParts,
  ...rowIdParts,
  isOldIndexRow,
  loadModules,
  openToWrite,
  openWithoutJournal,
  scannerOf,
  tables,
};

/**
 * The rewrite thread's request handlers, sent to it as source code. The store must have its checksum tables, and the
 * draft's file must not exist.
 */
function serve(
  { tables, ...parts }: typeof threadParts & { readonly path: string; readonly draft: string },
): ThreadHandlers<DraftRequest, DraftProgress> {
  const modules = parts.loadModules();
  const all = { ...parts, ...modules };
  const progress: DraftProgress = { rows: 0, total: 0, damaged: 0, isComplete: false };
  /** The next row to copy, by table index and key. All earlier rows have been copied. */
  let next = { table: 0, key: "" };
  let store: Database | undefined;
  let draft: Database | undefined;
  const isSound = ([key, checksum, value]: ChecksummedRow): boolean =>
    typeof value === "string" && modules.checksumOf(key, value) === checksum;
  /** Updates the draft's index for rows that are about to be copied or deleted. */
  function index(
    to: Database,
    table: Table,
    rows: readonly ChecksummedRow[],
    gone: string[],
  ): void {
    if (table !== "meta" && table !== "indexed") return;
    const changes = gone.map((key): RowChange => [table, key, null]);
    for (const row of rows) changes.push([table, row[0], row[2]]);
    parts.updateListTables(all, to, changes, () => {});
  }
  /** The rows without those of an index of format 7, if the draft's own index replaces that. */
  function neededOf(to: Database, table: Table, rows: ChecksummedRow[]): ChecksummedRow[] {
    const isReplaced = table === "indexed" && parts.hasListTables(to) &&
      to.prepare("select 1 from list_build").get() === undefined;
    return isReplaced ? rows.filter(([key]) => !parts.isOldIndexRow([table, key, null])) : rows;
  }
  function insert(to: Database, table: Table, rows: readonly ChecksummedRow[]): void {
    const values: unknown[] = [];
    for (const row of rows) values.push(row[0], row[1], row[2]);
    parts.fitTable(parts, to, table, values, false);
    const insertion = (rows: string) => `insert or fail into ${table} values ${rows}`;
    parts.runInBatches(to, () => {}, values, 3, insertion);
  }
  function insertChecksums(to: Database, table: Table, condition: string, value: string): void {
    to.prepare(`insert or fail into ${table}_checksums
      select key, checksum from ${table} where ${condition}`).run(value);
  }
  /** Throws unless `rows` are the first `limit` entries of a checksum table from `next` on. */
  function requireListed(
    from: Database,
    table: Table,
    rows: ChecksummedRow[],
    limit: number,
  ): void {
    const [keys, checksums] = parts.queryOf(
      from,
      `select ifnull(group_concat(key, char(10)), ''), json_group_array(checksum)
        from (select key, checksum from ${table}_checksums where key >= ? order by key limit ? + 0)`,
    )(next.key, limit)[0] ?? [];
    const isListed = keys === rows.map((row) => row[0]).join("\n") &&
      checksums === JSON.stringify(rows.map((row) => row[1]));
    if (isListed) return;
    // Reading each row alone names the first wrong one.
    Array.from(parts.scannerOf(from, table)(next.key, limit));
    throw new Error(`the table ${table} disagrees with its checksum table`, { cause: "damage" });
  }
  /** Copies about a megabyte of rows. */
  function copySlice(from: Database, to: Database, table: Table): void {
    const most = { rows: 16_384, length: 1_000_000 };
    const { rows, next: key } = parts.readBatch(from, table, { from: next.key }, most);
    requireListed(from, table, rows, rows.length + Number(key === undefined));
    const needed = neededOf(to, table, rows);
    const sound = needed.filter(isSound);
    index(to, table, sound, []);
    insert(to, table, needed);
    insertChecksums(to, table, "key >= ?", next.key);
    progress.rows += rows.length;
    progress.damaged += needed.length - sound.length;
    next = key === undefined ? { table: next.table + 1, key: "" } : { table: next.table, key };
    progress.isComplete = next.table >= tables.length;
  }
  function copyAgain(from: Database, to: Database, table: Table, keys: readonly string[]): void {
    const scan = parts.scannerOf(from, table);
    const copied = new Set(keys.filter((key) => table !== tables[next.table] || key < next.key));
    const found = [...copied].flatMap((key) => [...scan(key, 1)].filter((row) => row[0] === key));
    const rows = neededOf(to, table, found);
    index(to, table, rows.filter(isSound), [...copied]);
    for (const name of [table, `${table}_checksums`]) {
      const deletion = (keys: string) => `delete from ${name} where key in (${keys})`;
      parts.runInBatches(to, () => {}, [...copied], 1, deletion);
    }
    insert(to, table, rows);
    const listed = JSON.stringify(rows.map(([key]) => key));
    insertChecksums(to, table, "key in (select value from json_each(?))", listed);
  }
  function close(): void {
    const from = store;
    const to = draft;
    store = draft = undefined;
    try {
      from?.close();
      to?.exec("pragma journal_mode = wal");
    } finally {
      to?.close();
    }
  }
  function answer(request: DraftRequest): DraftProgress {
    if (request.kind === "close") {
      close();
      return progress;
    }
    store ??= new modules.DatabaseSync(parts.path, { readOnly: true });
    draft ??= parts.openWithoutJournal(all, parts.draft, tables);
    store.exec("pragma busy_timeout = 5000; begin");
    draft.exec("begin");
    const counts = tables.map((table) => `(select count(*) from ${table}_checksums)`).join("+");
    progress.total ||= (store.prepare(`select ${counts} as total`).get() as DraftProgress).total;
    const current = tables[next.table];
    if (request.kind === "changed") {
      for (const [table, rows] of Map.groupBy(request.rows, ([table]) => table)) {
        if (tables.indexOf(table) > next.table) continue;
        copyAgain(store, draft, table, rows.map(([, key]) => key));
      }
    } else if (current !== undefined) copySlice(store, draft, current);
    store.exec("commit");
    draft.exec("commit");
    return progress;
  }
  return { answer };
}

/**
 * Rewrites a store's file, as described at the top of this file.
 * @throws {Error} if the file was not replaced; with the code `store.corrupt` if it is damaged.
 */
export async function rewrite(
  store: RewrittenStore,
  { isViewed, withoutWriter }: StoreUsers,
  { signal, onProgress }: RewriteOptions,
): Promise<DraftProgress> {
  const { path } = store;
  assert(store.observer === undefined, "a store has one rewrite at a time");
  signal?.throwIfAborted();
  removeDraft(path);
  const thread = new Thread(serve, { ...threadParts, path, draft: draftOf(path) });
  /** The first error of any request. The draft may lack a change since then. */
  let failure: Error | undefined;
  let unanswered = 0;
  /** Whether another process had the file open at the last attempt to replace it. */
  let isOpenElsewhere = false;
  const ask = async (request: DraftRequest): Promise<DraftProgress> => {
    unanswered++;
    thread.post(request);
    const answer = await thread.nextAnswer();
    unanswered--;
    signal?.throwIfAborted();
    if (answer.why !== undefined) {
      const { why, isDamage } = answer;
      throw failure ??= isDamage || isFileFault(why) ? readError(path, why) : new Error(why);
    }
    if (failure !== undefined) throw failure;
    return answer.result;
  };
  // An error here must not fail the flush. The next slice reports it.
  const copyChanged = (changes: readonly RowChange[]): Promise<unknown> =>
    ask({ kind: "changed", rows: changes.map(([table, key]) => [table, key]) }).catch(() => {});
  const swap = async () => {
    const { isComplete } = await ask({ kind: "close" });
    assert(isComplete, "only a complete draft replaces its store");
    assert(store.observer === copyChanged, "a draft gets every transaction until it is installed");
    // A restarting agent writes from the main thread, even while flushes are paused.
    if (unanswered > 0 || failure !== undefined || isViewed()) return undefined;
    const old = store.whileClosed(() => replaceFileOf(path));
    isOpenElsewhere = old === undefined;
    if (old !== undefined) store.observer = undefined;
    return old;
  };
  store.observer = copyChanged;
  try {
    for (let attempts = 0; attempts < retries.countMax;) {
      const progress = await ask({ kind: "slice" });
      const waitsForReader = progress.isComplete && (isOpenElsewhere || isViewed());
      await onProgress?.({ ...progress, waitsForReader });
      if (!progress.isComplete) continue;
      if (!isViewed()) {
        using old = await withoutWriter(swap);
        if (old) await free(old);
        if (old !== undefined) return progress;
        attempts++;
      }
      await pause(retries.ms);
    }
    throw new Error("another process has the file open");
  } finally {
    store.observer = undefined;
    await ask({ kind: "close" }).catch(() => {});
    thread.end();
    removeDraft(path);
  }
}

/**
 * Replaces a store's file by its draft. Returns the old file's handle, null if the system has
 * already freed that file, or undefined if a connection has it open and nothing was replaced.
 */
function replaceFileOf(path: string): Deno.FsFile | null | undefined {
  requireWholeDraft(path);
  if (exists(`${path}-wal`)) return undefined;
  using onError = new DisposableStack();
  const old = systemHas.renamesWhileOpen ? onError.use(Deno.openSync(path, { write: true })) : null;
  installDraft(path);
  onError.move();
  return old;
}

async function free(file: Deno.FsFile): Promise<void> {
  const { size, nlink } = await file.stat();
  // Another hard link to the old file may be somebody's copy, which must not be truncated.
  if (nlink !== 0) return;
  for (let left = size - freedBytes; left > 0; left -= freedBytes) await file.truncate(left);
}
