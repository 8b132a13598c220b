// Makes a store that a box has left open safe to use, without copying its write-ahead log.
//
// Linux reports a failed sync once, and marks its pages as clean (Rebello et al., "Can Applications
// Recover from fsync Failures?", 2020). They can be read, and no later sync writes them. A start
// cannot tell whether that has happened. It reads each store's position, and a later snapshot
// deletes the journal up to there. So no page below that position may depend on the cache alone:
//
// 1. Such a page is in the log. SQLite reuses or deletes a log only after it has copied all of it
//    and has synced the main file, and a failure on that way resets its count of the
//    copied pages (../store/pacing.ts).
// 2. The start writes the whole log again, and syncs it. If the kernel has evicted a page first, the
//    log's checksums end it before that transaction. Its flush has never ended, so the journal still
//    has its records.
// 3. SQLite's index of the log counts the pages that it has copied, and those may be dropped pages
//    of the main file. The index lasts while any process has the store open. So the start resets it,
//    and the next checkpoint copies every page again.
// 4. Until that checkpoint has synced the main file, the log stays, and readers find its pages
//    there. So the start does not wait for it, and the writer's thread makes it.
//
// Another process may read the store meanwhile, or make a checkpoint, but must not write rows.

import { resetIndex, syncLog } from "../store/pacing.ts";
import { attempt, type JournalFile, type JournalFiles, realFiles, writeAll } from "./files.ts";

/** https://sqlite.org/fileformat.html#wal_file_format */
const logHeaderBytes = 32;

/** How much of a log is in memory at once. */
const logPartBytes = 1024 * 1024;

/**
 * Rewrites and syncs a store's log. Call it before this process opens the store: closing the index drops SQLite's
 * locks.
 */
export async function secureStoreLog(files: JournalFiles, store: string): Promise<void> {
  const path = `${store}-wal`;
  const log = await attempt("open", path, () => files.open(path, "existing").catch(excuse));
  // A log that the box may only read can still have pages that a killed box has not synced.
  if (log === undefined) return void await attempt("sync", path, () => syncLog(store));
  try {
    await writeAgain(files, log, path);
    await attempt("sync", path, () => log.sync());
  } finally {
    log.close();
  }
  await attempt("reset the index of", path, () => resetIndex(store)?.close());
}

/** Ignores a missing log, as of a closed store, and a log that the box may not write, which fails only its agent. */
function excuse(error: unknown): undefined {
  const { NotFound, PermissionDenied } = Deno.errors;
  if (error instanceof NotFound || error instanceof PermissionDenied) return undefined;
  throw error;
}

/**
 * Rewrites a log in place, with the header last. If another process's checkpoint empties the log meanwhile, that
 * process thus never gets back a valid header together with the first of its pages.
 */
async function writeAgain(files: JournalFiles, log: JournalFile, path: string): Promise<void> {
  const { openToRead = realFiles.openToRead } = files;
  const source = await attempt("open", path, () => openToRead(path));
  const copy = async (offset: number, length: number): Promise<void> => {
    const bytes = await attempt("read", path, () => source.read(offset, length));
    await writeAll(log, path, bytes, offset);
  };
  try {
    for (let at = logHeaderBytes; at < source.size; at += logPartBytes) {
      await copy(at, logPartBytes);
    }
    await copy(0, logHeaderBytes);
  } finally {
    source.close();
  }
}
