// The state of a program's session. The client agent times the session by the program's own clock,
// so the program learns that its session is over before another client can get its locks.

import { SessionError } from "./gobby_error.ts";

/** The state of a session. */
export type SessionState = "safe" | "jeopardy" | "lost" | "closed";

/** A program's session. The client renews it until closed; it is lost if renewals fail too long. */
export interface GobbySession {
  /** The number of the session, which no other session of the store ever has. */
  readonly number: number;
  /** How long the program may be silent before its session is over. */
  readonly ttlMs: number;
  /** The session's current state. From `jeopardy` it can become `safe` again. */
  readonly state: SessionState;
  /** Whether the session is lost or closed, so that its locks and ephemeral keys are gone. */
  readonly over: boolean;
  /**
   * Aborts at once when the session is in doubt, lost or closed; its reason is a SessionError, which says which. It
   * stays aborted: if the session becomes safe again, ask the client for the session again.
   */
  readonly signal: AbortSignal;
  /** Aborts when the session is over, but not while it is only in doubt. */
  readonly ended: AbortSignal;
}

/** The state of one session, shared by everything that depends on it. */
export interface SessionRecord {
  readonly number: number;
  readonly ttlMs: number;
  state: SessionState;
  /** Aborts when the session is over. */
  readonly end: AbortController;
}

/** A session while it stays `safe`. If it recovers from `jeopardy`, it gets a new object. */
export class SafeSession implements GobbySession {
  readonly #record: SessionRecord;
  readonly #doubt = new AbortController();
  readonly #derived = new Set<AbortController>();
  /** The signals of locks and permits being released. Closing the session does not abort them. */
  readonly #releasing = new WeakSet<AbortController>();
  readonly #abortOnRelease: boolean;

  constructor(record: SessionRecord, abortOnRelease: boolean) {
    this.#record = record;
    this.#abortOnRelease = abortOnRelease;
  }

  get number(): number {
    return this.#record.number;
  }

  get ttlMs(): number {
    return this.#record.ttlMs;
  }

  get state(): SessionState {
    return this.#record.state;
  }

  get over(): boolean {
    return this.state === "lost" || this.state === "closed";
  }

  get signal(): AbortSignal {
    return this.#doubt.signal;
  }

  get ended(): AbortSignal {
    return this.#record.end.signal;
  }

  /**
   * Creates the signal and the `release` of one lock or permit. The signal follows the session's
   * until `giveBack` is done. Listeners on the session's own signal would leak until it ends.
   */
  hold(giveBack: () => Promise<void>): { readonly signal: AbortSignal; release(): Promise<void> } {
    const derived = new AbortController();
    if (this.signal.aborted) derived.abort(this.signal.reason);
    else this.#derived.add(derived);
    let released: Promise<void> | undefined;
    const release = () => {
      if (this.#abortOnRelease) derived.abort();
      this.#releasing.add(derived);
      return released ??= giveBack().then(() => void this.#derived.delete(derived));
    };
    return { signal: derived.signal, release };
  }

  /** Aborts the signals of the session and of its locks and permits, since it is no longer safe. */
  warn(state: "jeopardy" | "lost" | "closed"): void {
    if (!this.signal.aborted) this.#doubt.abort(new SessionError(state, this.number));
    for (const derived of this.#derived) {
      if (state !== "closed" || !this.#releasing.has(derived)) derived.abort(this.signal.reason);
    }
  }
}
