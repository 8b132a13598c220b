// Replaces the file of a store by a new one with the same rows, while its box runs. Only a new file is sure to have no
// deleted text: SQLite leaves that in free pages, in the unused parts of pages, and in its write-ahead log.
//
//   copy slices, and again the rows that change -> pause the flushes -> close both files -> rename -> open
//
// A thread reads the store through its own connection, so flushes continue meanwhile. Rows keep
// their stored checksums, since recomputing them would hide damage.

import { type RowChange, type Table, tables } from "../../core/store.ts";
import { pause } from "../../transport/pause.ts";
import { exists } from "../if_there.ts";
import { draftOf, installDraft, removeDraft, requireWholeDraft } from "./draft.ts";
import { isFileFault, readError } from "./errors.ts";
import { type ChecksummedRow, scannerOf } from "./scrub.ts";
import { type Database, loadModules } from "./database.ts";
import { listParts } from "./lists/update.ts";
import { openToWrite, restartLog } from "./sqlite.ts";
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

export interface RewriteOptions {
  readonly signal?: AbortSignal;
  /** Called after each slice, and while a reader delays the swap. Throwing cancels the rewrite. */
  readonly onProgress?: (progress: Readonly<DraftProgress>) => void | Promise<void>;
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

const threadParts = { ...listParts, loadModules, openToWrite, restartLog, scannerOf, tables };

/**
 * Sent to the thread as source code. The store must have its checksum tables, and the draft's file
 * must not exist.
 */
function serve(
  { tables, ...parts }: typeof threadParts & { readonly path: string; readonly draft: string },
): ThreadHandlers<DraftRequest, DraftProgress> {
  const modules = parts.loadModules();
  const progress: DraftProgress = { rows: 0, total: 0, damaged: 0, isComplete: false };
  /** The next row to copy, by table index and key. All earlier rows have been copied. */
  let next = { table: 0, key: "" };
  let store: Database | undefined;
  let draft: Database | undefined;
  /** Updates the draft's index for rows that are about to be copied. It leaves out damaged ones. */
  function index(to: Database, table: Table, rows: readonly (ChecksummedRow | [string])[]): void {
    if (table !== "meta" && table !== "indexed") return;
    const changes = rows.map(([key, checksum, value]): RowChange => {
      const isSound = typeof value === "string" && modules.checksumOf(key, value) === checksum;
      return [table, key, isSound ? value : null];
    });
    parts.updateListTables({ ...parts, ...modules }, to, changes, () => {});
  }
  /** Copies about a megabyte of rows. */
  function copySlice(from: Database, to: Database, table: Table): void {
    const insert = to.prepare(`insert into ${table} values (?, ?, ?)`);
    const first = next.key;
    const rows: ChecksummedRow[] = [];
    let length = 0;
    for (const row of parts.scannerOf(from, table)(first, 4096)) {
      const [key, checksum, value] = row;
      rows.push(row);
      if (modules.checksumOf(key, String(value)) !== checksum) progress.damaged++;
      progress.rows++;
      next.key = `${key}\x01`;
      length += key.length + String(value).length;
      if (length > 1e6) break;
    }
    index(to, table, rows);
    for (const row of rows) insert.run(...row);
    to.prepare(`insert into ${table}_checksums select key, checksum from ${table} where key >= ?`)
      .run(first);
    if (next.key === first) next = { table: next.table + 1, key: "" };
    progress.isComplete = next.table >= tables.length;
  }
  function copyAgain(from: Database, to: Database, table: Table, keys: readonly string[]): void {
    const scan = parts.scannerOf(from, table);
    const insertRow = to.prepare(`insert into ${table} values (?, ?, ?)`);
    const insertChecksum = to.prepare(`insert into ${table}_checksums values (?, ?)`);
    const deletions = [table, `${table}_checksums`]
      .map((name) => to.prepare(`delete from ${name} where key = ?`));
    const copied = new Set(keys.filter((key) => table !== tables[next.table] || key < next.key));
    const rows = Array.from(copied, (key): ChecksummedRow | [string] => {
      const [row] = scan(key, 1);
      return row?.[0] === key ? row : [key];
    });
    index(to, table, rows);
    for (const row of rows) {
      for (const deletion of deletions) deletion.run(row[0]);
      if (row.length === 1) continue;
      insertRow.run(...row);
      insertChecksum.run(row[0], row[1]);
    }
  }
  function answer(request: DraftRequest): DraftProgress {
    if (request.kind === "close") {
      store?.close();
      draft?.close();
      store = draft = undefined;
      return progress;
    }
    store ??= new modules.DatabaseSync(parts.path, { readOnly: true });
    draft ??= parts.openToWrite(modules, parts.draft, tables);
    store.exec("pragma busy_timeout = 5000; begin");
    // Rows come in the order of their keys, so a small cache is enough.
    draft.exec("pragma cache_size = -2000; begin");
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
    parts.restartLog(draft);
    return progress;
  }
  return { answer };
}

/** @throws {Error} if the file was not replaced; with the code `store.corrupt` if it is damaged. */
export async function rewrite(
  store: RewrittenStore,
  { isViewed, withoutWriter }: StoreUsers,
  { signal, onProgress }: RewriteOptions,
): Promise<DraftProgress> {
  const { path } = store;
  assert(store.observer === undefined, "a store has one rewrite at a time");
  removeDraft(path);
  const thread = new Thread(serve, { ...threadParts, path, draft: draftOf(path) });
  /** The first error of any request. The draft may lack a change since then. */
  let failure: Error | undefined;
  let unanswered = 0;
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
    if (old !== undefined) store.observer = undefined;
    return old;
  };
  store.observer = copyChanged;
  try {
    for (let attempts = 0; attempts < retries.countMax;) {
      const progress = await ask({ kind: "slice" });
      await onProgress?.(progress);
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
