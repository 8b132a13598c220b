// The errors of the Gobby client, and predicates that classify them.

import { overWhy } from "../agents/gobby/client/asks.ts";
import { describeRefusal } from "../agents/gobby/machine/describe_refusal.ts";
import type { Refusal } from "../agents/gobby/machine/result.ts";
import { brandError } from "../core/error.ts";
import { OperationError } from "../core/messages/operation_error.ts";

/** Gobby has refused an operation, and changed nothing. */
export class RefusedError extends OperationError {
  /** Made by the client, from the answer of the master. */
  constructor(
    /** The reason, with all details that Gobby gives. */
    readonly refusal: Refusal,
  ) {
    super(true, describeRefusal(refusal));
  }

  static {
    brandError(this, "RefusedError");
  }
}

/** A lock did not become free in time. */
export class NotFreeError extends OperationError {
  constructor(key: string, waitMs: number) {
    super(true, `Lock ${JSON.stringify(key)} was not free within ${waitMs} ms`);
  }

  static {
    brandError(this, "NotFreeError");
  }
}

/**
 * Whether `lock` or `elect` failed because another caller has the lock, with or without a wait.
 *
 * @example
 * ```ts ignore
 * const lock = await gobby.lock("migration", { waitMs: 5000 }).catch((error) => {
 *   if (isTaken(error)) return undefined;
 *   throw error;
 * });
 * ```
 */
export function isTaken(error: unknown): boolean {
  return error instanceof NotFreeError ||
    error instanceof RefusedError && ["held", "delayed"].includes(error.refusal.why);
}

/** Whether an operation failed only because of an outage or a lost session, so that a retry helps. */
export function isInterruption(error: unknown): boolean {
  if (error instanceof RefusedError) return error.refusal.why === "unknownSession";
  return error instanceof OperationError &&
    (error.code === "timeout" || error.reasons.why === overWhy);
}

/** The session behind a lock, a permit or a wait is in doubt, lost or closed, or someone took the lock or permit away. */
export class SessionError extends Error {
  /** The name of the class, which logs show. */
  override readonly name = "SessionError";

  /** Made by the client, when the session's state changes. */
  constructor(
    /**
     * `jeopardy`: the session may have expired, or may recover. `lost`, `closed`: it is over.
     * `revoked`: someone has released the lock, or has deleted or replaced the key of the permit or leader.
     */
    readonly state: "jeopardy" | "lost" | "closed" | "revoked",
    /** The number of the session. */
    readonly session: number,
    /** The name of the lock or key that was revoked. */
    readonly key?: string,
  ) {
    super(
      state === "jeopardy"
        ? `Session ${session} is in doubt: no master answers`
        : state === "revoked"
        ? `Session ${session} no longer holds ${
          JSON.stringify(key)
        }: someone has released, deleted or replaced it`
        : `Session ${session} is ${state}`,
    );
  }

  static {
    brandError(this, "SessionError");
  }
}

/**
 * A watch cannot continue: its next events are no longer kept, or the store was replaced by an
 * older one. Read the keys again, and watch from that revision.
 */
export class CompactedError extends Error {
  /** The name of the class, which logs show. */
  override readonly name = "CompactedError";

  /** Made by the client, when a server reports that a watch cannot continue. */
  constructor(
    /** The oldest revision whose events are kept. */
    readonly oldest: number,
    /** The next revision that the watch needed. */
    readonly from: number,
  ) {
    super(
      from > oldest
        ? `The store has not reached revision ${from}, the next is ${oldest}: it has replaced another one`
        : `The events from revision ${from} on are no longer kept, the oldest is ${oldest}`,
    );
  }

  static {
    brandError(this, "CompactedError");
  }
}
