// Keeps the latest transactions of each store that a backup copies. The logs are in memory and
// share one size limit, so a stopped backup costs little. A reader that falls too far behind must
// rescan.

import { assert } from "../../core/error.ts";
import { concat } from "../../core/host/journal/journal_format.ts";
import type { RowChange } from "../../core/store.ts";
import { lineOf } from "./row_lines.ts";

/** A byte position in a store's change log. A log that is recreated has a new id. */
export interface LogPosition {
  readonly log: string;
  readonly at: number;
}

interface Log {
  readonly id: string;
  /** The transactions from `base` to `end`, each as lines of rows. */
  readonly transactions: Uint8Array[];
  base: number;
  end: number;
  /** How far each reader has read, and up to where it has made that durable. */
  readonly readers: Map<string, { read: number; saved: number }>;
}

const encoder = new TextEncoder();

/** @internal */
export class ChangeLogs {
  readonly #logs = new Map<string, Log>();
  /** The lines of the first `count` changes of the transactions that are being written. */
  readonly #prepared = new WeakMap<readonly RowChange[], { count: number; parts: Uint8Array[] }>();
  readonly #bytesMax: number;

  constructor(bytesMax = 64 * 1024 * 1024) {
    this.#bytesMax = bytesMax;
  }

  /** Starts to keep a store's transactions for a reader. Returns the position of the next one. */
  subscribe(store: string, reader: string): LogPosition {
    const log = this.#logs.getOrInsertComputed(
      store,
      () => ({ id: crypto.randomUUID(), transactions: [], base: 0, end: 0, readers: new Map() }),
    );
    log.readers.set(reader, { read: log.end, saved: log.end });
    return { log: log.id, at: log.end };
  }

  /** The end of a store's change log; undefined if the store has no reader. */
  endOf(store: string): LogPosition | undefined {
    const log = this.#logs.get(store);
    return log && { log: log.id, at: log.end };
  }

  /** Encodes the next `count` changes of a transaction, so that {@linkcode add} has little to do. */
  prepare(store: string, changes: readonly RowChange[], count: number): void {
    if (!this.#logs.has(store)) return;
    const prepared = this.#prepared.getOrInsert(changes, { count: 0, parts: [] });
    const part = changes.slice(prepared.count, prepared.count + count);
    if (part.length > 0) prepared.parts.push(encoder.encode(part.map(lineOf).join("")));
    prepared.count += part.length;
  }

  add(store: string, changes: readonly RowChange[]): void {
    const log = this.#logs.get(store);
    if (log === undefined || changes.length === 0) return;
    this.prepare(store, changes, changes.length);
    const prepared = this.#prepared.get(changes);
    assert(prepared?.count === changes.length, "a log gets each change of a transaction once");
    const lines = concat(prepared.parts);
    this.#prepared.delete(changes);
    // Evict older transactions first, so that even one larger than the limit can be read.
    this.#shrinkTo(Math.max(0, this.#bytesMax - lines.length));
    log.transactions.push(lines);
    log.end += lines.length;
  }

  /** Reads up to `length` bytes of a store's change log; undefined if they are gone. */
  read(store: string, reader: string, from: LogPosition, length: number): Uint8Array | undefined {
    const log = this.#logs.get(store);
    if (log?.id !== from.log || from.at < log.base || from.at > log.end) return undefined;
    const to = Math.min(from.at + length, log.end);
    log.readers.getOrInsert(reader, { read: to, saved: from.at }).read = to;
    const parts: Uint8Array[] = [];
    let at = log.base;
    for (const lines of log.transactions) {
      if (at >= to) break;
      if (at + lines.length > from.at) {
        parts.push(lines.subarray(Math.max(0, from.at - at), to - at));
      }
      at += lines.length;
    }
    assert(at >= to, "a log has all transactions between its base and its end");
    return concat(parts);
  }

  /** Records how far a reader has saved each log, and unsubscribes it from the logs not listed. */
  acknowledge(reader: string, positions: readonly LogPosition[]): void {
    for (const [store, log] of this.#logs) {
      const at = positions.find((position) => position.log === log.id)?.at;
      if (at === undefined) log.readers.delete(reader);
      else log.readers.set(reader, { read: at, saved: at });
      this.#truncate(store, log, Math.min(...log.readers.values().map(({ saved }) => saved)));
    }
  }

  /** Ends the log of a store that has closed, or whose rows have changed without a transaction. */
  drop(store: string): void {
    this.#logs.delete(store);
  }

  #shrinkTo(bytes: number): void {
    const sizeOf = ([, { base, end }]: [string, Log]) => end - base;
    while (this.#logs.entries().reduce((sum, each) => sum + sizeOf(each), 0) > bytes) {
      const [store, log] = this.#logs.entries().reduce((a, b) => sizeOf(a) < sizeOf(b) ? b : a);
      const [oldest] = log.transactions;
      assert(oldest !== undefined, "a log that takes space has a transaction to evict");
      this.#truncate(store, log, log.base + oldest.length);
    }
  }

  #truncate(store: string, log: Log, to: number): void {
    for (let first; (first = log.transactions[0]) && log.base + first.length <= to;) {
      log.transactions.shift();
      log.base += first.length;
    }
    assert(
      (log.base === log.end) === (log.transactions.length === 0),
      "a log is empty exactly if its base is its end",
    );
    for (const [reader, { read }] of log.readers) if (read < log.base) log.readers.delete(reader);
    if (log.readers.size === 0) this.drop(store);
  }
}
