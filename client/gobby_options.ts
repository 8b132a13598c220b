// The options of Gobby's operations.

import type { Comparison, TransactionStep } from "../agents/gobby/machine/operation.ts";
import type { KeyEntry } from "../agents/gobby/machine/event.ts";
import type { GobbyLock } from "./gobby_lock.ts";

/** The most entries or events that Gobby returns at once. */
export const pageMax = 1000;

/** The options of one operation. */
export interface GobbyOptions {
  /** Stops waiting. The operation may have happened, or may still happen. */
  readonly signal?: AbortSignal;
  /** How long the operation may take, at most a day. */
  readonly deadlineMs?: number;
}

/** The options of a stale read, which any server may answer from its local copy. */
export interface StaleOptions extends GobbyOptions {
  /** Requests a stale read, which also returns its age. Other reads are linearizable. */
  readonly stale: true;
  /** The answer's maximum age; default: any. If no server is that current, the master is asked. */
  readonly maxAgeMs?: number;
}

/** The result of a stale read, and its age. */
export interface Aged {
  /** The result's maximum age, in milliseconds. It includes all writes acknowledged before then. */
  readonly ageMs: number;
}

/** The result of a stale read of one key. The entry may be outdated. */
export interface AgedEntry extends Aged {
  /** Undefined if the key does not exist. */
  readonly entry: KeyEntry | undefined;
  /** The revision of the whole store at which the entry was read. */
  readonly revision: number;
}

/** The conditions of a write. */
export interface WriteOptions extends GobbyOptions {
  /** A lock that must still be held. Keeps a paused program from writing after losing its lock. */
  readonly fence?: Pick<GobbyLock, "key" | "token">;
  /** The modify revision that the key must have; 0 for a key that must not exist. */
  readonly ifRevision?: number;
}

/** The options of a put. */
export interface PutOptions extends WriteOptions {
  /** Deletes the key when the client's session ends. */
  readonly ephemeral?: boolean;
  /** Deletes the key this long after this put. */
  readonly ttlMs?: number;
}

/** The options of reading a range. */
export interface RangeOptions extends GobbyOptions {
  /** The maximum number of entries in one page; default 1000, which is also the most. */
  readonly limit?: number;
  /** Begins after this key. */
  readonly after?: string;
}

/** An atomic transaction: runs `then` if all comparisons are true, and otherwise `else`. */
export interface Transaction {
  /** The comparisons. Without any, the `then` steps run. */
  readonly if?: readonly Comparison[];
  /** The steps to run if all comparisons are true; default: none. */
  readonly then?: readonly TransactionStep[];
  /** The steps to run if any comparison is false; default: none. */
  readonly else?: readonly TransactionStep[];
}

/** The conditions of a write, in the format of Gobby's operations. */
export function conditionOf({ fence, ifRevision }: WriteOptions) {
  return {
    ...ifRevision === undefined ? {} : { ifRevision },
    ...fence === undefined ? {} : { fence: { lock: fence.key, token: fence.token } },
  };
}

/** Whether the options ask for a stale read. */
export function isStale(options: GobbyOptions): options is StaleOptions {
  return "stale" in options && Boolean(options.stale);
}
