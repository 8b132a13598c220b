// The limits of an agent's cache and of its flushes, and the rules that a test can break.

import type { RowChange } from "../../store.ts";

/**
 * The cache capacity for agents without `cacheMb`, in millions of characters. The agents of one box
 * share `box`, but each gets at least `agentMin`.
 */
export const cacheMbDefault = { box: 80, agentMin: 32 } as const;

/** In a store with up to this many entities, a call that needs the index finishes its build. */
export const builtAtOnce = 4096;

/** How many entities one step of a list looks up in the index, which takes some milliseconds. */
export const scannedAtOnce = 16_384;

/**
 * The limits of a store's cache, and the thresholds at which a flush is due. If twice a threshold
 * builds up during a flush, the agent handles no messages until that flush ends (backpressure).
 *
 * @internal
 */
export interface StoreLimits {
  /** How many entities the cache may have. */
  readonly entities: number;
  /** How many rows may change before a flush. */
  readonly rows: number;
  /**
   * How many characters of records may be appended before a flush. This bounds the replay at a
   * restart.
   */
  readonly recordsLength: number;
  /**
   * A cap on how many log entries a replica retains, below what its attrs allow. With a low cap,
   * lagging replicas often need a copy of the whole store.
   */
  readonly logEntries?: number;
  /** Overrides {@linkcode builtAtOnce}. */
  readonly builtAtOnce?: number;
  /** Overrides {@linkcode scannedAtOnce}. */
  readonly scanned?: number;
  /** Overrides the usual sizes for the rows that entities own. */
  readonly rowSizes?: RowSizes;
  /** Overrides the usual sizes of the logs of their changes. */
  readonly logSizes?: LogSizes;
}

/** @internal */
export interface RowSizes {
  /** The most rows of a range that a step deletes itself. */
  readonly deleted: number;
  /** A segment of a collection is split when it has twice as many rows. */
  readonly segment: number;
  /** The keys that one step of a purge deletes. */
  readonly purged: number;
}

export const storeLimits: StoreLimits = {
  entities: Infinity,
  rows: 8192,
  recordsLength: 6_000_000,
};

/**
 * The rules of a store. A test can break one to check that the error is noticed.
 *
 * @internal
 */
export interface StoreRules {
  /**
   * The write-ahead rule: whether changes that depend on the journal's first `writes` writes may go
   * to a store when `synced` writes are durable.
   */
  mayFlush(writes: number, synced: number): boolean;
  /** Splits a flush into transactions. The correct rule makes only one, so a flush is atomic. */
  transactionsOf(changes: readonly RowChange[]): (readonly RowChange[])[];
  /** Whether an evicted entry may be discarded. A dirty one must stay until its row is written. */
  mayForget(isChanged: boolean): boolean;
  /** Whether a copy can resume at `position`, if the source still has its records after `base`. */
  hasRecordsAfter(position: number, base: number): boolean;
  /**
   * A copy's position after a chunk, given its position `before` the chunk, and the source's
   * position when the rows were `scanned`.
   */
  positionAfterScan(before: number, scanned: number): number;
  /** The key at which a scan resumes, given the first key that it has not read. */
  resumeAt(key: string): string;
}

export const storeRules: StoreRules = {
  mayFlush: (writes, synced) => writes <= synced,
  transactionsOf: (changes) => [changes],
  mayForget: (isChanged) => !isChanged,
  hasRecordsAfter: (position, base) => position >= base,
  positionAfterScan: (_before, scanned) => scanned,
  resumeAt: (key) => key,
};

/** How many changes a chunk of a collection's log has at most, and how many chunks are kept. */
export interface LogSizes {
  readonly chunk: number;
  readonly chunks: number;
}
