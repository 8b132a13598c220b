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

/** The hold of one lock or permit. */
export interface LockHold {
  /** Aborts when the hold ends or is in doubt. */
  readonly signal: AbortSignal;
  readonly release: () => Promise<void>;
  /** Aborts the signal, since someone has taken this lock or key away. */
  readonly revoke: (key: string) => void;
}

/** A session while it stays `safe`. If it recovers from `jeopardy`, it gets a new object. */
export class SafeSession implements GobbySession {
  readonly #record: SessionRecord;
  readonly #doubt = new AbortController();
  readonly #derived = new Set<AbortController>();

  constructor(record: SessionRecord) {
    this.#record = record;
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
   * Creates the signal of one lock or permit, which follows the session's until the hold ends.
   * Listeners on the session's own signal would leak until the session ends.
   */
  hold(giveBack: () => Promise<void>): LockHold {
    const derived = new AbortController();
    if (this.signal.aborted) derived.abort(this.signal.reason);
    else this.#derived.add(derived);
    let released: Promise<void> | undefined;
    const abort = (reason?: SessionError) => {
      this.#derived.delete(derived);
      derived.abort(reason);
    };
    const release = () => {
      // `giveBack` reads the clock, so a session that expired during a suspend becomes the signal's
      // reason. Its request leaves in a later microtask, after the abort.
      released ??= giveBack();
      abort();
      return released;
    };
    const revoke = (key: string) => abort(new SessionError("revoked", this.number, key));
    return { signal: derived.signal, release, revoke };
  }

  /** Aborts the signals of the session and of its locks and permits, since it is no longer safe. */
  warn(state: "jeopardy" | "lost" | "closed"): void {
    if (!this.signal.aborted) this.#doubt.abort(new SessionError(state, this.number));
    for (const derived of this.#derived) derived.abort(this.signal.reason);
  }
}
