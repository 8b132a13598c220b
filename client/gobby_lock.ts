// Locks of a program. The holder is told when it may have lost its lock. A write that must not happen then carries the
// lock as its fence, since a program that was asleep may be told too late.

import type { LockMode } from "../agents/gobby/machine/operation.ts";
import { gobbyLimits } from "../agents/gobby/machine/limits.ts";
import type { ClockTimer } from "../transport/clock.ts";
import { possibleMs } from "./durations.ts";
import type { GobbyChannel } from "./gobby_channel.ts";
import { NotFreeError } from "./gobby_error.ts";
import type { GobbySession } from "./gobby_session.ts";
import { OperationError } from "../core/messages/operation_error.ts";

/** The options of a lock. */
export interface LockOptions {
  /** `exclusive` allows one holder, `shared` any number; default exclusive. */
  readonly mode?: LockMode;
  /** How long to wait for it; 0 only tries. Default: a day, which is the maximum. */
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
  /** Larger than the token of every earlier grant, of any lock. */
  readonly token: number;
  /** The session that holds it. */
  readonly session: GobbySession;
  /** Aborts at once, with a SessionError as its reason, when the lock may be lost. */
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

/** Options that only recipes and `exclusive` use. */
export interface TurnOptions extends LockOptions {
  /** Whether a call waits for others of this client that have the lock, in place of failing; for `waitMs` as well. */
  readonly inTurn?: boolean;
}

/** A lock that the client holds or waits for. */
interface Claim {
  /** Resolves when the client neither holds the lock nor waits for it any more. */
  readonly over: Promise<void>;
  readonly end: () => void;
  /** The session that holds it; undefined while the client waits for it. */
  session?: GobbySession;
  /** Set once it is being released. */
  released?: Promise<void>;
}

/** The locks of one client. One session holds them all, so that none can be acquired twice at the same time. */
export class Locks {
  readonly #channel: GobbyChannel;
  readonly #claims = new Map<string, Claim>();
  /** The end of the session that got the latest lock. */
  #ended: AbortSignal | undefined;

  constructor(channel: GobbyChannel) {
    this.#channel = channel;
  }

  /** Waits for a lock. */
  async acquire(key: string, options: TurnOptions = {}): Promise<GobbyLock> {
    const { mode = "exclusive", lockDelayMs, signal } = options;
    const waitMs = Math.min(options.waitMs ?? Infinity, gobbyLimits.waitMs);
    signal?.throwIfAborted();
    const until = this.#channel.clock.now() + waitMs;
    // No `await` unless it must wait, so that later calls of the program do not overtake it.
    const claim = this.#claims.has(key) ? await this.#claimInTurn(key, options) : this.#claim(key);
    const leftMs = Math.max(0, Math.ceil(until - this.#channel.clock.now()));
    const delay = lockDelayMs !== undefined && { lockDelayMs };
    const operation = { kind: "acquire", key, mode, waitMs: leftMs, ...delay };
    const kinds = ["acquired", "waitCancelled"] as const;
    try {
      const result = await this.#channel.askWithSession(operation, kinds, { signal });
      if (result.kind === "acquired") return this.#hold(key, result.token, claim);
      throw new NotFreeError(key, waitMs);
    } catch (error) {
      // The agent inside withdraws a failed acquire before it sends any other request.
      this.#drop(key, claim);
      throw error;
    }
  }

  async #claimInTurn(key: string, { inTurn = false, signal, waitMs }: TurnOptions): Promise<Claim> {
    const late = new AbortController();
    const end = signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]);
    let timer: ClockTimer | undefined;
    try {
      for (let other = this.#claims.get(key); other !== undefined; other = this.#claims.get(key)) {
        if (other.session?.over) break;
        if (other.released === undefined && !inTurn) {
          throw new TypeError(
            `Cannot lock ${JSON.stringify(key)} twice with one session; use another client`,
          );
        }
        if (waitMs !== undefined && other.released === undefined) {
          const giveUp = () => late.abort(new NotFreeError(key, waitMs));
          timer ??= this.#channel.clock.startTimer(possibleMs(waitMs), giveUp);
        }
        await unlessAborted(other.over, end);
      }
    } finally {
      timer?.stop();
    }
    return this.#claim(key);
  }

  #claim(key: string): Claim {
    let end = () => {};
    const over = new Promise<void>((resolve) => end = resolve);
    const claim: Claim = { over, end };
    this.#claims.set(key, claim);
    return claim;
  }

  /** Keeps a newer claim, which may have replaced one whose session was lost. */
  #drop(key: string, claim: Claim): void {
    if (this.#claims.get(key) === claim) this.#claims.delete(key);
    claim.end();
  }

  /** Calls that wait for a lock in turn must not wait for a job that goes on without it. */
  #dropAtEnd(ended: AbortSignal): void {
    const drop = () => {
      for (const [key, claim] of this.#claims) {
        if (claim.session?.ended === ended) this.#drop(key, claim);
      }
    };
    if (ended.aborted) drop();
    else if (ended !== this.#ended) ended.addEventListener("abort", drop);
    this.#ended = ended;
  }

  #hold(key: string, token: number, claim: Claim): GobbyLock {
    const { session } = this.#channel;
    if (session === undefined) throw new OperationError(false, "The session is over");
    claim.session = session;
    this.#dropAtEnd(session.ended);
    const release = () =>
      claim.released ??= this.#channel.giveBack({ kind: "release", key, token }, session)
        .finally(() => this.#drop(key, claim));
    const { signal } = session;
    return { key, token, session, release, signal, [Symbol.asyncDispose]: release };
  }
}

/** The result of `promise`, unless the signal aborts first. */
export async function unlessAborted<T>(promise: Promise<T>, signal?: AbortSignal): Promise<T> {
  if (signal === undefined) return await promise;
  let abort = () => {};
  const aborted = new Promise<never>((_, fail) => {
    abort = () => fail(signal.reason);
    if (signal.aborted) abort();
    else signal.addEventListener("abort", abort);
  });
  try {
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
