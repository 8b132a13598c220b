// Elections, semaphores, barriers and the current value of a key, made of locks, ephemeral keys and watches:
// docs/gobby/client.md, Recipes.

import type { EventTarget, KeyRange } from "../agents/gobby/machine/operation.ts";
import type { GobbyOutcome } from "../agents/gobby/machine/result.ts";
import type { KeyEntry } from "../agents/gobby/machine/event.ts";
import { unlessAborted } from "../transport/unless_aborted.ts";
import { longestMs, possibleMs } from "./durations.ts";
import type { GobbyChannel } from "./gobby_channel.ts";
import { CompactedError, isInterruption, SessionError } from "./gobby_error.ts";
import { type GobbyLock, type LockOptions, waitsForEver } from "./gobby_lock.ts";
import type {
  GobbyOptions,
  PutOptions,
  RangeOptions,
  Transaction,
  WriteOptions,
} from "./gobby_options.ts";
import type { GobbySession } from "./gobby_session.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import type { GobbyWatch, WatchOptions } from "./gobby_watch.ts";

/** What a recipe works with. It releases what it holds through the channel. */
export type Kit = { readonly client: Ingredients; readonly channel: GobbyChannel };

type Limits = Pick<GobbyOptions, "signal">;

/** The operations that recipes need, as a GobbyClient has them. */
export interface Ingredients {
  readonly id: string;
  get(key: string, options?: GobbyOptions): Promise<KeyEntry | undefined>;
  put(key: string, value: string, options?: PutOptions): Promise<{ revision: number }>;
  cas(key: string, revision: number, value: string, options?: PutOptions): Promise<unknown>;
  range(range: KeyRange, options?: RangeOptions): Promise<GobbyOutcome<"entries">>;
  transaction(steps: Transaction, options?: WriteOptions): Promise<unknown>;
  session(options?: GobbyOptions): Promise<GobbySession>;
  lock(key: string, options?: LockOptions): Promise<GobbyLock>;
  watch(target: EventTarget, options?: WatchOptions): GobbyWatch;
}

/** The options of an election. */
export interface ElectOptions extends Pick<LockOptions, "waitMs" | "lockDelayMs" | "signal"> {
  /** What other clients can read about the leader, such as its address; default: the client's `id`. */
  readonly value?: string;
}

/** One of the places of a semaphore. */
export interface GobbyPermit extends AsyncDisposable {
  /** The key that represents it. The key exists as long as the place is held. */
  readonly key: string;
  /** The revision that created the key. A transaction that compares it succeeds only while the place is held. */
  readonly revision: number;
  /** Aborts at once when the place may be lost. */
  readonly signal: AbortSignal;
  /** Releases the place. */
  release(): Promise<void>;
}

/** Decides which of several programs runs a job at one of its times, for node-cron's `setRunCoordinator`. */
export interface RunCoordinator {
  /**
   * Whether this program should run it.
   *
   * @param key Names the job and the time, the same in all programs.
   * @param ttlMs How long no other program may run it, even one whose clock is late; at least an hour.
   */
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
}

/**
 * How long a run is remembered at least. node-cron wants half a minute, but a program may ask later than that: after an
 * outage, or because its clock is slow.
 */
const runMsMin = 3_600_000;

/** Gives each key to the first program that asks for it. */
export function coordinate(client: Ingredients, prefix: string): RunCoordinator {
  return {
    async shouldRun(key, wantedMs) {
      const name = `${prefix}${key}`;
      const own = crypto.randomUUID();
      const ttlMs = Math.max(wantedMs, runMsMin);
      const claim = async () => {
        if (await client.cas(name, 0, own, { ttlMs }) !== undefined) return true;
        return (await client.get(name))?.value === own;
      };
      try {
        return await claim();
      } catch (error) {
        if (!(error instanceof OperationError) || error.certain) throw error;
        // The key may exist. Once this request is answered, the first attempt can no longer happen.
        return await claim();
      }
    },
  };
}

/** Waits to become the leader. */
export async function elect(kit: Kit, name: string, options: ElectOptions): Promise<GobbyLock> {
  while (true) {
    const lock = await kit.client.lock(name, options);
    try {
      const leader = await announce(kit, lock, options);
      if (!waitsForEver(options) || !leader.signal.aborted) return leader;
      void leader.release();
    } catch (error) {
      if (!waitsForEver(options) || !(lock.session.signal.aborted || isInterruption(error))) {
        throw error;
      }
    }
  }
}

/** Stores the leader's value under the name of its lock. Releases the lock if that fails. */
async function announce(
  { client, channel }: Kit,
  lock: GobbyLock,
  { value = client.id, signal }: ElectOptions,
): Promise<GobbyLock> {
  const { key: name } = lock;
  const fence = { lock: lock.key, token: lock.token };
  let resigned: Promise<void> | undefined;
  // Both are requested at once, and carried out in this order.
  const resign = async () => {
    const deleted = channel.giveBack({ kind: "delete", key: name, fence }, lock.session);
    await Promise.all([deleted, lock.release()]);
  };
  const release = () => resigned ??= resign();
  try {
    // The key ends with the session of the lock. An ephemeral put would open another session if that one was lost.
    const put = { kind: "put", key: name, value, session: lock.session.number } as const;
    await client.transaction({ then: [put] }, { fence: lock, ...signal && { signal } });
  } catch (error) {
    void release();
    throw error;
  }
  return { ...lock, release, [Symbol.asyncDispose]: release };
}

/**
 * Waits for one of `n` places. Waiting clients queue for a lock. Only the client that holds the lock looks for a free
 * place, so a release wakes only that client.
 */
export async function semaphore(
  kit: Kit,
  name: string,
  n: number,
  limits: Limits,
): Promise<GobbyPermit> {
  const { client } = kit;
  requireCount(n);
  const place = placeOf("semaphore", name);
  const turn = await client.lock(`${place}/queue`, limits);
  try {
    const { key, revision, session, leave } = await stand(kit, place, limits);
    try {
      const target = { kind: "prefix", prefix: `${place}/`, only: "keys" } as const;
      await until(client, target, { session, ...limits, change: "keyDeleted" }, async (patient) => {
        const { count } = await client.range({ prefix: `${place}/` }, { ...patient, limit: 1 });
        return count <= n;
      });
      // The session may have been in doubt during the wait.
      if (session.signal.aborted) await client.session(limits);
      const current = kit.channel.session;
      if (current?.number !== session.number) throw new SessionError("lost", session.number);
      const { signal, release } = current.hold(leave);
      return { key, revision, signal, release, [Symbol.asyncDispose]: release };
    } catch (error) {
      void leave();
      throw error;
    }
  } finally {
    void turn.release();
  }
}

/** Waits until `n` clients wait. The last one to come opens the barrier, and only that wakes the others. */
export async function barrier(kit: Kit, name: string, n: number, limits: Limits): Promise<void> {
  const { client } = kit;
  requireCount(n);
  // Each waiting client has a key below this one. This key itself exists once the barrier is open.
  const place = placeOf("barrier", name);
  const { session, leave } = await stand(kit, place, limits);
  const isOpen = async (patient: GobbyOptions) => {
    if (await client.get(place, patient) !== undefined) return true;
    const { count } = await client.range({ prefix: `${place}/` }, { ...patient, limit: 1 });
    // Clients that have passed delete their keys. So the first that counts `n` opens the barrier for those who look
    // later.
    if (count >= n) await client.put(place, "open", patient);
    return count >= n;
  };
  try {
    const target = { kind: "key", key: place, only: "keys" } as const;
    await until(client, target, { session, ...limits, change: "keyStored" }, isOpen);
  } finally {
    // In an outage, this takes until the session is over.
    void leave();
  }
}

/** A client that waits for less would wait for ever, and everybody behind it as well. */
function requireCount(n: number): void {
  if (!Number.isInteger(n) || n < 1) {
    throw new RangeError(`n is ${n}, expected a whole number from 1 on`);
  }
}

/**
 * The key below which a recipe keeps its own keys. No other recipe or program uses such a key: if a part of `name`
 * starts with "@", the "@" is doubled.
 */
function placeOf(recipe: "semaphore" | "barrier", name: string): string {
  return `${name.replaceAll("/@", "/@@")}/@${recipe}`;
}

/**
 * Runs a recipe, whose deadline applies to the wait as a whole and not to each of its operations.
 *
 * @throws {OperationError} if it has not ended by then; the message begins with `late`.
 */
export async function within<T>(
  { channel: { clock } }: Kit,
  { signal, deadlineMs }: GobbyOptions,
  late: string,
  recipe: (limits: Limits) => Promise<T>,
): Promise<T> {
  if (deadlineMs === undefined) return await recipe(signal === undefined ? {} : { signal });
  const limit = new AbortController();
  const end = limit.signal;
  const timer = clock.startTimer(possibleMs(deadlineMs), () => limit.abort());
  try {
    return await recipe({ signal: signal === undefined ? end : AbortSignal.any([signal, end]) });
  } catch (error) {
    if (!end.aborted || error !== end.reason) throw error;
    throw new OperationError(false, `${late} within ${deadlineMs} ms`);
  } finally {
    timer.stop();
  }
}

/** Puts an own key below another key. */
async function stand({ client, channel }: Kit, place: string, options: GobbyOptions) {
  const session = await client.session(options);
  const key = `${place}/${crypto.randomUUID()}`;
  try {
    const { revision } = await client.put(key, client.id, { ...options, ephemeral: true });
    // If the session was lost meanwhile, the key belongs to a new session, which the put has opened.
    if (session.over) throw new SessionError("lost", session.number);
    let left: Promise<void> | undefined;
    const leave = () => left ??= channel.giveBack({ kind: "delete", key }, session);
    return { key, revision, session, leave };
  } catch (error) {
    // The key may exist all the same, and would take up a place.
    void channel.giveBack({ kind: "delete", key });
    throw error;
  }
}

interface Awaited extends GobbyOptions {
  readonly session: GobbySession;
  /** The only kind of change that can end the wait. */
  readonly change: "keyStored" | "keyDeleted";
}

/**
 * Checks the condition now, and after each change of the target, until it holds. An outage ends the wait only if the
 * session does not survive it.
 */
async function until(
  client: Ingredients,
  target: EventTarget,
  { session: { ended }, signal, change }: Awaited,
  look: (patient: GobbyOptions) => Promise<boolean>,
): Promise<void> {
  const end = signal === undefined ? ended : AbortSignal.any([ended, signal]);
  const patient = { signal: end, deadlineMs: longestMs };
  while (true) {
    using watch = client.watch(target, { signal: end });
    try {
      await unlessAborted(watch.started(), end);
      if (await look(patient)) return;
      for await (const { kind } of watch) if (kind === change && await look(patient)) return;
    } catch (error) {
      // The watch has missed events, so check again.
      if (!(error instanceof CompactedError)) throw error;
    }
  }
}

/** The entry of a key now, and after each change. */
export async function* follow(
  client: Ingredients,
  key: string,
  limits: Limits,
): AsyncGenerator<KeyEntry | undefined, void> {
  while (true) {
    // A page has a revision even if the key does not exist. The key itself comes first in it.
    const patient = { ...limits, deadlineMs: longestMs };
    const page = await client.range({ prefix: key }, { ...patient, limit: 1 });
    yield page.entries.find((entry) => entry.key === key);
    const from = page.revision + 1;
    try {
      const events = client.watch({ kind: "key", key, only: "keys" }, { ...limits, from });
      for await (const event of events) yield event.kind === "keyStored" ? event.entry : undefined;
      return;
    } catch (error) {
      // The watch has missed events, so read the key again.
      if (!(error instanceof CompactedError)) throw error;
    }
  }
}
