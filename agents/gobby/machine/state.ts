// The state of Gobby: plain data, its own snapshot. It has durations, but no points in time.

import type { DeepReadonly } from "../../../core/data/data.ts";
import type { GobbyEvent, KeyEntry } from "./event.ts";
import type { LockMode } from "./operation.ts";

export interface GobbyState {
  /** The number of the latest change; 0 for none. It only grows, and numbers tokens, tickets and sessions. */
  revision: number;
  /** The revision before that of the first event, if it is not 0. */
  origin?: number;
  /** Counts masters. */
  term: number;
  /** The master of this term, for human readers. */
  master: string;
  /** The unique name of the store; undefined for a store of an earlier version that has had no master since. */
  store?: string;
  readonly entries: Map<string, KeyEntry>;
  /** The keys of `entries` in order, in blocks; see machine/order.ts. */
  readonly order: string[][];
  /** The keys of `order` that belong to recipes; undefined before version 3. See machine/recipe_keys.ts. */
  recipeKeys?: string[][];
  /** The characters of all entries, overhead included. */
  storeLength: number;
  /** The ages of keys with a lifetime; undefined until a key gets one. */
  ages?: Ages;
  /** By the revision that opened it, so that no two sessions ever have the same number. */
  readonly sessions: Map<number, LeasedSession>;
  /** The locks that are held, waited for or closed, by key. Other locks are not stored. */
  readonly locks: Map<string, Lock>;
  /** How many holders and waiters all locks have. */
  claims: number;
  readonly history: EventHistory;
}

export interface LeasedSession {
  readonly client: string;
  readonly ttlMs: number;
  /** How often it was renewed. */
  renewal: number;
  readonly keys: Set<string>;
  /** The locks that it holds or waits for, each with its token or ticket. */
  readonly claims: Map<string, number>;
}

export interface Lock {
  /** By token: one exclusive holder, or any number of shared ones. */
  readonly holders: Map<number, Holder>;
  /** By ticket, the longest waiting first. The first one cannot be granted yet. */
  readonly queue: Map<number, LockWaiter>;
  /** Set while the lock is closed, because the session that held it under `token` expired. */
  delay: { readonly token: number; readonly delayMs: number } | null;
}

export interface Holder {
  readonly session: number;
  readonly mode: LockMode;
  /** How long the lock stays closed if the session expires; 0 for not at all. */
  readonly lockDelayMs: number;
  /** The number of the acquire that got the session the lock, or its place in the queue, if it had one. */
  readonly attempt?: number;
}

export interface LockWaiter extends Holder {
  readonly waitMs: number;
}

export interface EventHistory {
  /** By growing revision; at least one for each from `oldest` on, and perhaps compacted ones before that. */
  readonly events: GobbyEvent[];
  /** The characters of all events, overhead included. */
  length: number;
  /** The first revision whose events can be read; one after the latest if there is nothing to read. */
  oldest: number;
}

/** How old keys with a lifetime are: see machine/ages.ts. */
export interface Ages {
  /** How long all masters have served, in milliseconds, as far as they have said. */
  servedMs: number;
  /** The value of `servedMs` at the beginning of the present term. */
  beforeMs: number;
  /** For each key with a lifetime: `servedMs` in the first batch after the last put of the key, null until then. */
  readonly since: Map<string, number | null>;
  /** The keys that were put since the last batch. */
  fresh: string[];
}

export type GobbyView = DeepReadonly<GobbyState>;

export function initialState(): GobbyState {
  return {
    revision: 0,
    term: 0,
    master: "",
    entries: new Map(),
    order: [],
    storeLength: 0,
    sessions: new Map(),
    locks: new Map(),
    claims: 0,
    history: { events: [], length: 0, oldest: 1 },
  };
}
