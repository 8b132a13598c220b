// A program's locks. A lock's signal aborts when the lock may be lost, but a paused program may
// learn that too late. So a write that needs the lock must pass it as its fence.

import { overWhy } from "../agents/gobby/client/asks.ts";
import type { LockMode } from "../agents/gobby/machine/operation.ts";
import { gobbyLimits } from "../agents/gobby/machine/limits.ts";
import type { ClockTimer } from "../transport/clock.ts";
import { pause } from "../transport/pause.ts";
import { unlessAborted } from "../transport/unless_aborted.ts";
import { possibleMs } from "./durations.ts";
import type { GobbyChannel } from "./gobby_channel.ts";
import { isInterruption, isTaken, NotFreeError, SessionError } from "./gobby_error.ts";
import type { GobbySession, SafeSession } from "./gobby_session.ts";
import { OperationError } from "../core/messages/operation_error.ts";

/** The options of a lock. */
export interface LockOptions {
  /** `exclusive` allows one holder, `shared` any number; default exclusive. */
  readonly mode?: LockMode;
  /**
   * How long to wait for the lock, at most a day; 0 tries once without waiting. Without this
   * option, or with `Infinity`, the call waits for ever, through outages and lost sessions.
   */
  readonly waitMs?: number;
  /** How long the lock stays blocked if its holder is lost; default: not at all. */
  readonly lockDelayMs?: number;
  /** Stops waiting. */
  readonly signal?: AbortSignal;
}

/** A lock that is held. */
export interface GobbyLock extends AsyncDisposable {
  /** The name of the lock. There need not be a key of that name. */
  readonly key: string;
  /** The fencing token: larger than the token of every earlier grant, of any lock. */
  readonly token: number;
  /** The session that holds the lock. */
  readonly session: GobbySession;
  /**
   * Aborts at once when the lock is no longer safe to rely on. The reason is a SessionError if the
   * lock may be lost, also if another client took it away, and an AbortError after `release`.
   */
  readonly signal: AbortSignal;
  /**
   * Releases the lock; further calls do nothing. Resolves when that is done, or when the session is over and the lock
   * with it.
   */
  release(): Promise<void>;
}

/** Whether a job ran on this instance, and its result. */
export type ExclusiveRun<T> =
  | { readonly ran: true; readonly result: T }
  | { readonly ran: false; readonly result?: undefined };

/** The pause before a lock call without a time limit retries. */
const retryMs = 100;

/** Whether a call waits for its lock without a time limit. */
export const waitsForEver = ({ waitMs = Infinity }: LockOptions): boolean => waitMs === Infinity;

/** A lock as Gobby has granted it. */
interface Grant {
  readonly token: number;
  readonly session: SafeSession;
}

/** A call that holds a lock or waits for it. */
interface Claim {
  /** Wakes the call when it reaches the head of its queue. */
  wake?: () => void;
  /** The session that holds the lock; undefined while the call waits. */
  session?: GobbySession;
  /** Set once the lock's release has begun. */
  isReleased?: true;
  /** The token that someone else has released. The news may arrive before the call has resumed. */
  revokedToken?: number;
  /** Ends the hold if `revokedToken` is its token. */
  checkRevoked?: () => void;
}

/**
 * The locks of one client. One session holds them all, and Gobby grants a lock to a session only
 * once. So the calls for one lock form a queue, and only the first of them asks Gobby.
 */
export class Locks {
  readonly #channel: GobbyChannel;
  readonly #queues = new Map<string, Set<Claim>>();
  /** The locks that Gobby no longer knew at their release. */
  readonly #lostUnnoticed = new WeakSet<GobbyLock>();
  /** The `ended` signal that was last given a listener, so that each session gets only one. */
  #ended: AbortSignal | undefined;

  constructor(channel: GobbyChannel) {
    this.#channel = channel;
  }

  /** Waits for a lock. */
  async acquire(key: string, options: LockOptions = {}): Promise<GobbyLock> {
    options.signal?.throwIfAborted();
    const begunAt = this.#channel.clock.now();
    const claim: Claim = {};
    const queue = this.#queues.get(key) ?? new Set();
    this.#queues.set(key, queue.add(claim));
    try {
      // Avoid `await` unless the call is queued, so that the program's later calls cannot overtake
      // it.
      if (queue.size > 1) await this.#awaitTurn(key, claim, options);
      const grant = waitsForEver(options)
        ? await this.#askUntilGranted(key, options)
        : await this.#ask(key, options, begunAt);
      return this.#hold(key, grant, claim);
    } catch (error) {
      // The next queued call may ask for the lock now: the client agent withdraws the failed
      // request before it sends another.
      this.#dequeue(key, claim);
      throw error;
    }
  }

  /** Tells the holder of a lock that someone else has released it. */
  revoke(key: string, token: number): void {
    const [claim] = this.#queues.get(key) ?? [];
    if (claim === undefined) return;
    claim.revokedToken = token;
    claim.checkRevoked?.();
  }

  /** Throws if the release of a lock has shown that someone had taken it away just before. */
  requireHeldUntilRelease(lock: GobbyLock): void {
    if (this.#lostUnnoticed.has(lock)) {
      throw new SessionError("revoked", lock.session.number, lock.key);
    }
  }

  async #awaitTurn(key: string, claim: Claim, options: LockOptions): Promise<void> {
    const { clock, deadlineMs } = this.#channel;
    const { waitMs = Infinity, signal } = options;
    const [first, second] = this.#queues.get(key) ?? [];
    // A lock that is being released counts as free, even for a call that only tries.
    const releaseMs = second === claim && first?.isReleased ? deadlineMs : 0;
    let timer: ClockTimer | undefined;
    const turn = new Promise<void>((resolve, reject) => {
      claim.wake = resolve;
      if (waitsForEver(options)) return;
      const giveUp = () => reject(new NotFreeError(key, waitMs));
      timer = clock.startTimer(possibleMs(Math.max(waitMs, releaseMs)), giveUp);
    });
    await unlessAborted(turn, signal).finally(() => timer?.stop());
  }

  /** Asks again whenever a wait ends without the lock: after a day, an outage or a lost session. */
  async #askUntilGranted(key: string, options: LockOptions): Promise<Grant> {
    const { clock } = this.#channel;
    while (true) {
      try {
        const { token, session } = await this.#ask(key, options, clock.now());
        if (!session.signal.aborted) return { token, session };
        // The session is still in doubt after an outage, so the caller would have to stop at once.
        const released = this.#channel.giveBack({ kind: "release", key, token }, session);
        await unlessAborted(released, options.signal);
      } catch (error) {
        if (options.signal?.aborted || !(isTaken(error) || isInterruption(error))) throw error;
      }
      await pause(retryMs, options.signal, clock);
    }
  }

  /** Asks Gobby once, for the rest of a wait that began at `begunAt`. */
  async #ask(key: string, options: LockOptions, begunAt: number): Promise<Grant> {
    const { mode = "exclusive", lockDelayMs, signal } = options;
    const waitMs = Math.min(options.waitMs ?? Infinity, gobbyLimits.waitMs);
    const leftMs = Math.max(0, Math.ceil(waitMs - (this.#channel.clock.now() - begunAt)));
    const delay = lockDelayMs !== undefined && { lockDelayMs };
    const operation = { kind: "acquire", key, mode, waitMs: leftMs, ...delay };
    const kinds = ["acquired", "waitCancelled"] as const;
    const result = await this.#channel.askWithSession(operation, kinds, { signal });
    if (result.kind !== "acquired") throw new NotFreeError(key, waitMs);
    const { session } = this.#channel;
    if (session === undefined) throw new OperationError(false, overWhy);
    return { token: result.token, session };
  }

  /** Takes a call out of its queue, if it is still there, and lets the next one ask. */
  #dequeue(key: string, claim: Claim): void {
    const queue = this.#queues.get(key);
    if (!queue?.delete(claim)) return;
    const [first] = queue;
    if (first === undefined) this.#queues.delete(key);
    else first.wake?.();
  }

  /**
   * When a session ends, removes the calls that held its locks from their queues, so that the next
   * calls need not wait for a release.
   */
  #dequeueAtSessionEnd(ended: AbortSignal): void {
    const drop = () => {
      for (const [key, [claim]] of this.#queues) {
        if (claim?.session?.ended === ended) this.#dequeue(key, claim);
      }
    };
    if (ended.aborted) drop();
    else if (ended !== this.#ended) ended.addEventListener("abort", drop);
    this.#ended = ended;
  }

  #hold(key: string, { token, session }: Grant, claim: Claim): GobbyLock {
    claim.session = session;
    this.#dequeueAtSessionEnd(session.ended);
    const { signal, release, revoke } = session.hold(async () => {
      claim.isReleased = true;
      const result = await this.#channel.giveBack({ kind: "release", key, token }, session);
      if (result?.kind === "refused") this.#lostUnnoticed.add(lock);
      this.#dequeue(key, claim);
    });
    const lock: GobbyLock = {
      key,
      token,
      session,
      release,
      signal,
      [Symbol.asyncDispose]: release,
    };
    claim.checkRevoked = () => {
      if (claim.revokedToken !== token) return;
      revoke(key);
      this.#dequeue(key, claim);
    };
    claim.checkRevoked();
    return lock;
  }
}
