// Spreads a large transaction over time. Otherwise SQLite hands the disk megabytes in one sync, for
// its write-ahead log and again for the checkpoint, and the journal's syncs wait behind them. So the
// writer pauses between statements, commits without a sync, and asks the kernel to write the pages
// in small pieces. A second transaction of one page then makes SQLite sync, with little left to do.
//
// Pacing ends when changes or flushes pile up, when the disk is short of space, and when a backup, a
// stop or an operator waits. Any other flush takes up to 12 s longer.
//
// Safety: no journal is deleted before the rows that replace it are synced.
//
// 1. A journal is deleted only after a snapshot, which waits until each store's flush has ended.
// 2. A flush ends only when the writer has answered, which is after the second transaction. The log
//    is one file, so that sync also covers the first.
// 3. A box that is killed between the two leaves a transaction in the kernel's cache. The next start
//    reads it, has nothing to flush, and could delete the journal. So a start makes the log durable
//    first (../journal/store_logs.ts).
// 4. A power cut between the two loses the whole transaction or none of it, by the checksums of
//    SQLite's log. The journal still has its records.
// 5. The request to the kernel is only a hint. It waits for nothing, and so leaves any error of a
//    write for SQLite's sync to report (sync_file_range(2)).
// 6. Linux reports such an error once, and then marks the pages as clean (Rebello et al., "Can
//    Applications Recover from fsync Failures?", 2020). SQLite would not write them again either. So
//    the error ends the box. A read-only connection keeps the log for the next start.
// 7. The same holds for a checkpoint that a backup's reader has held back. SQLite counts its pages as
//    copied, and leaves their sync to the next checkpoint (`requireCopies`).
// 8. Another process may close the store before that start, and so make a checkpoint. It must copy
//    every page, so the box first resets SQLite's count (`resetIndex`). A box that is killed between
//    the failure and that reset is safe only if no such process closes the store before the start.
//
// These functions are sent to the writer's thread as source code, so they must be self-contained.

import type { Database, SqliteModules } from "./database.ts";

export interface WritePace {
  /** About how long the transaction and its checkpoint may pause in total. */
  readonly restMs: number;
  /**
   * The transaction's sequence number. The box ends its pauses by raising the shared counter
   * `hurried` to this number.
   */
  readonly number: number;
  readonly hurried: Int32Array;
}

/** Pauses for `ms`, unless the box needs the transaction at once. Returns false if cut short. */
export function restIn({ number, hurried }: WritePace, ms: number): boolean {
  const seen = Atomics.load(hurried, 0);
  return seen < number && Atomics.wait(hurried, 0, seen, ms) === "timed-out";
}

/** Syncs a store's write-ahead log, and returns whether it has one. SQLite keeps no lock on that file. */
export function syncLog(path: string): boolean {
  let log;
  try {
    log = Deno.openSync(`${path}-wal`, { read: true, write: Deno.build.os === "windows" });
  } catch (error) {
    // SQLite cannot use a log that this process may not open, and says so itself.
    const { NotFound, PermissionDenied } = Deno.errors;
    if (error instanceof NotFound || error instanceof PermissionDenied) return false;
    throw error;
  }
  try {
    log.syncSync();
    return true;
  } finally {
    log.close();
  }
}

/**
 * Makes SQLite build the index of a store's log again, and so forget which pages it has copied. It
 * does that for a header that is not valid, as after a writer's crash, also while others read:
 * https://sqlite.org/walformat.html#recovery
 *
 * Returns the open index, if there is one. Closing that drops the locks of this process on it, so
 * close it only once no connection of this process has the store open.
 */
export function resetIndex(path: string): Deno.FsFile | undefined {
  const headerBytes = 48;
  let index;
  try {
    index = Deno.openSync(`${path}-shm`, { write: true });
  } catch (error) {
    // Without an index that it may write, SQLite makes no checkpoint.
    const { NotFound, PermissionDenied } = Deno.errors;
    if (error instanceof NotFound || error instanceof PermissionDenied) return undefined;
    throw error;
  }
  try {
    index.writeSync(new Uint8Array(headerBytes));
    return index;
  } catch (error) {
    index.close();
    throw error;
  }
}

/**
 * Asks the kernel to write a file's dirty pages, a piece at a time, with a `rest` after each. Does
 * nothing except on Linux, with the permissions to read all files and to use FFI.
 */
export function writeAhead(path: string, restMs: number, rest: (ms: number) => boolean): void {
  const pieceBytesMin = 128 * 1024;
  const startWriting = 2;
  /** Where the name begins in a `struct dirent`, on every 64-bit Linux. */
  const nameOffset = 19;
  // A prompt for a permission would hold up the flush.
  const names = ["read", "ffi"] as const;
  if (names.some((name) => Deno.permissions.querySync({ name }).state !== "granted")) return;
  const calls = {
    opendir: { parameters: ["buffer"], result: "pointer" },
    readdir: { parameters: ["pointer"], result: "pointer" },
    closedir: { parameters: ["pointer"], result: "i32" },
    readlink: { parameters: ["buffer", "buffer", "usize"], result: "isize" },
    sync_file_range: { parameters: ["i32", "i64", "i64", "u32"], result: "i32" },
  } as const;

  /** A descriptor of this process for a file. Deno's own functions read /proc only with `--allow-all`. */
  function descriptorOf(
    { symbols }: Deno.DynamicLibrary<typeof calls>,
    realPath: string,
  ): number | undefined {
    const { opendir, readdir, closedir, readlink } = symbols;
    const cString = (text: string) => new TextEncoder().encode(`${text}\0`);
    const target = new Uint8Array(4096);
    const folder = opendir(cString("/proc/self/fd"));
    if (folder === null) return undefined;
    try {
      for (let entry; (entry = readdir(folder)) !== null;) {
        const name = Deno.UnsafePointerView.getCString(entry, nameOffset);
        const bytes = readlink(cString(`/proc/self/fd/${name}`), target, BigInt(target.length));
        const text = new TextDecoder().decode(target.subarray(0, Math.max(0, Number(bytes))));
        if (text === realPath) return Number(name);
      }
    } finally {
      closedir(folder);
    }
  }

  let libc;
  try {
    const { size } = Deno.statSync(path);
    libc = Deno.dlopen("libc.so.6", calls);
    // Borrow SQLite's descriptor, since closing another one would drop SQLite's locks on the file.
    const own = descriptorOf(libc, Deno.realPathSync(path));
    if (own === undefined) return;
    // A large file has larger pieces, of which only a few pages have changed.
    const count = Math.ceil(Math.min(size / pieceBytesMin, restMs / 2));
    const piece = BigInt(Math.ceil(size / count));
    for (let at = 0n; at < count; at++) {
      libc.symbols.sync_file_range(own, at * piece, piece, startWriting);
      if (!rest(Math.min(4, restMs / count))) return;
    }
  } catch {
    // A hint must not fail a flush. SQLite's sync writes what is left, and reports any error of the disk.
  } finally {
    libc?.close();
  }
}

/**
 * Closes the writer's connection, and throws an error with the cause `fatal`, which must end the
 * box. A read-only connection stays open, since the last writable one to close would delete the
 * log.
 */
export function stopWriting(
  parts: Pick<PacerParts, "DatabaseSync" | "resetIndex">,
  database: Database,
  path: string,
  error: unknown,
): never {
  try {
    Reflect.set(globalThis, `index of ${path}`, parts.resetIndex(path));
  } catch {
    // The next start resets it.
  }
  try {
    const reader = new parts.DatabaseSync(path, { readOnly: true });
    Reflect.set(globalThis, `reader of ${path}`, reader);
    reader.exec("pragma busy_timeout = 1000; begin; select 1 from sqlite_schema");
  } catch {
    // If the disk cannot be read, the checkpoint on close fails too, so the log is not deleted.
  }
  database.close();
  throw new Error(`a sync of "${path}" has failed (${error}). Check the disk`, { cause: "fatal" });
}

/** Stops writing if the `error` of a checkpoint may have lost pages that an earlier one has copied without a sync. */
export function requireCopies(
  parts: PacerParts,
  database: Database,
  path: string,
  error: unknown,
): void {
  if (!String(error).endsWith("I/O error")) return;
  const counts: { log?: unknown; checkpointed?: unknown } =
    database.prepare("pragma wal_checkpoint(noop)").get() ?? {};
  const { log, checkpointed } = counts;
  if (checkpointed !== 0 && checkpointed !== log) parts.stopWriting(parts, database, path, error);
}

interface PacerParts extends SqliteModules {
  readonly stopWriting: typeof stopWriting;
  readonly resetIndex: typeof resetIndex;
  readonly restIn: typeof restIn;
  readonly syncLog: typeof syncLog;
  readonly writeAhead: typeof writeAhead;
}

export interface Pacer {
  /** Call before the transaction begins. Returns the function that it must call often. */
  begin(): () => void;
  /** Runs `finish`, which commits the transaction or throws, and makes it durable. A failed sync is fatal. */
  commit(finish: () => void): void;
  /** Copies most of the transaction into the main file. The next checkpoint completes that, and syncs it. */
  copyAhead(): void;
}

/** Paces one transaction and its checkpoint. Half of the pause time is spent between statements. */
export function pacerOf(
  parts: PacerParts,
  database: Database,
  path: string,
  pace: WritePace,
): Pacer {
  const workMs = 0.5;
  const pauseMs = 2;
  const rest = (ms: number) => parts.restIn(pace, ms);
  /**
   * A read transaction that began between the large transaction and the small one that syncs it. A
   * checkpoint cannot pass it, and so copies pages without a sync.
   */
  let reader: Database | undefined;

  function beginReading(): void {
    try {
      reader = new parts.DatabaseSync(path, { readOnly: true });
      reader.exec("pragma busy_timeout = 1000; begin; select 1 from sqlite_schema");
    } catch {
      // Without the reader, the checkpoint syncs all at once.
    }
  }

  function sync(): void {
    try {
      // This pragma changes no data, but writes a page, which makes SQLite sync its log.
      database.exec("pragma user_version = 0");
    } catch (error) {
      // Readers already see the paced transaction, so on a full disk, sync the log directly.
      if (!String(error).endsWith("disk is full") || !parts.syncLog(path)) throw error;
    }
  }

  /** Copies all but the last page. SQLite syncs the main file only when a checkpoint reaches the end of the log. */
  function copyWithoutSync(): boolean {
    if (reader === undefined) return false;
    try {
      // Wait for the box's own reads, which would hold the checkpoint back. They end within a step.
      rest(Math.min(50, pace.restMs / 10));
      database.exec("pragma wal_checkpoint(passive)");
      return true;
    } catch {
      // Nothing is lost: the write-ahead log still has every page.
      return false;
    } finally {
      reader.close();
      reader = undefined;
    }
  }

  return {
    begin() {
      let leftMs = pace.restMs / 2;
      let restedAt = performance.now();
      database.exec("pragma synchronous = normal");
      return () => {
        if (leftMs <= 0 || performance.now() < restedAt + workMs) return;
        leftMs = rest(pauseMs) ? leftMs - pauseMs : 0;
        restedAt = performance.now();
      };
    },
    commit(finish) {
      try {
        finish();
      } finally {
        database.exec("pragma synchronous = full");
      }
      parts.writeAhead(`${path}-wal`, pace.restMs / 4, rest);
      beginReading();
      try {
        sync();
      } catch (error) {
        reader?.close();
        parts.stopWriting(parts, database, path, error);
      }
    },
    copyAhead() {
      if (copyWithoutSync()) parts.writeAhead(path, pace.restMs / 4, rest);
    },
  };
}
