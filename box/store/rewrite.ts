// Replaces the file of a store by a new one with the same rows, while its box runs. Only a new file is sure to have no
// deleted text: SQLite leaves that in free pages, in the unused parts of pages, and in its write-ahead log.
//
//   copy slices, and again the rows that change -> pause the flushes -> close both files -> rename -> open
//
// The draft has the name of a store that no snapshot names, so a start after a crash deletes it.

import type { Change } from "../../core/store.ts";
import { pause } from "../../transport/pause.ts";
import { exists, ifThere } from "../if_there.ts";
import { syncFolderOf } from "../journal/replace_file.ts";
import { Draft, type DraftProgress, type DraftRequest } from "./draft.ts";
import { isFileFault, readError } from "./errors.ts";

export interface RewriteOptions {
  readonly signal?: AbortSignal;
  /** Called after each slice, and while a reader delays the end. If it throws, the store keeps its file. */
  readonly onProgress?: (progress: Readonly<DraftProgress>) => void | Promise<void>;
}

/** What a rewrite needs of a store that is in use. */
export interface RewrittenStore {
  readonly path: string;
  /** Whether a view of this process, such as that of a backup, has the file open. */
  isViewed(): boolean;
  /** Sets the function that is called after each transaction. */
  observe(observer: ((changes: readonly Change[]) => Promise<unknown>) | undefined): void;
  /** Runs `act` while flushes wait, and the writer's thread has closed the file. */
  withoutWriter<T>(act: () => Promise<T>): Promise<T>;
  /** Runs `act` while this thread has closed the file. */
  withoutReader<T>(act: () => T): T;
}

/** The pause between two attempts to replace a file that is being read, and how often another process may prevent that. */
const retries = { ms: 250, countMax: 40 };

/** How much of the old file is freed at once. Freeing all of it would delay the journal's syncs. */
const freedBytes = 16 * 1024 * 1024;

/** The name or path of the draft of a store. */
export const draftOf = (store: string): string => store.replace(/\.sqlite$/, "-draft.sqlite");

/** @throws {Error} if the store keeps its old file; with the code `store.corrupt` if that is damaged. */
export async function rewrite(
  store: RewrittenStore,
  { signal, onProgress }: RewriteOptions,
): Promise<DraftProgress> {
  const { path } = store;
  removeDraft(path);
  const draft = new Draft({ store: path, draft: draftOf(path) });
  const ask = async (request: DraftRequest) => {
    const answer = await draft.ask(request);
    signal?.throwIfAborted();
    if (typeof answer !== "string") return answer;
    throw isFileFault(answer) ? readError(path, answer) : new Error(answer);
  };
  const swap = async () => {
    await ask({ kind: "close" });
    // An agent that restarts writes from this thread, also while flushes wait.
    if (!draft.isIdle || store.isViewed()) return undefined;
    const old = store.withoutReader(() => replaceFileOf(path));
    if (old !== undefined) store.observe(undefined);
    return old;
  };
  store.observe((changes) =>
    draft.ask({ kind: "changed", rows: changes.map(([table, key]) => [table, key]) })
  );
  try {
    for (let attempts = 0; attempts < retries.countMax;) {
      const progress = await ask({ kind: "slice" });
      await onProgress?.(progress);
      if (!progress.isComplete) continue;
      if (!store.isViewed()) {
        using old = await store.withoutWriter(swap);
        if (old !== undefined) return await free(old).then(() => progress);
        attempts++;
      }
      await pause(retries.ms);
    }
    throw new Error("another process has the file open");
  } finally {
    store.observe(undefined);
    await draft.end();
    removeDraft(path);
  }
}

/**
 * Gives a store's closed draft the store's name. Returns the old file, or undefined if a connection still has that open.
 *
 * SQLite would apply the write-ahead log of either file to the other. So the old log's removal is durable before the
 * rename, and the rename before the new log begins.
 */
function replaceFileOf(path: string): Deno.FsFile | undefined {
  if (exists(`${draftOf(path)}-wal`)) throw new Error("the disk has not taken all of the new file");
  // The last connection that closes moves the log into the file, and removes it.
  if (exists(`${path}-wal`)) return undefined;
  using onError = new DisposableStack();
  const old = onError.use(Deno.openSync(path, { write: true }));
  const { mode } = old.statSync();
  if (Deno.build.os !== "windows" && mode !== null) Deno.chmodSync(draftOf(path), mode & 0o777);
  syncFolderOf(path);
  Deno.renameSync(draftOf(path), path);
  syncFolderOf(path);
  onError.move();
  return old;
}

async function free(file: Deno.FsFile): Promise<void> {
  const { size, nlink } = await file.stat();
  // A hard link may be somebody's copy.
  if (nlink !== 0) return;
  for (let left = size - freedBytes; left > 0; left -= freedBytes) await file.truncate(left);
}

export function removeDraft(path: string): void {
  for (const suffix of ["-wal", "-shm", "-journal", ""]) {
    ifThere(() => Deno.removeSync(draftOf(path) + suffix));
  }
}
