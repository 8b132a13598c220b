// The rules of pending work as pure functions, so that a test can break one, and the limits that
// simulations shrink.

import type { AgentDefinition } from "../contract/definition.ts";
import type { Work } from "./records/ledger.ts";

/**
 * The event by which a host with `checks` tells the simulator that a handler receives an activity's
 * result.
 */
export const resultNote = "activity.result";

/** The event by which such a host tells it that a durable question takes effect. */
export const questionNote = "question.served";

/** Whether an event is meant only for the simulator's checks. */
export const isCheckNote = (event: string): boolean =>
  event === resultNote || event === questionNote;

export const workRules = {
  /** Whether a durable question waits for the receipt of the one before it. */
  awaitsReceipt: (): boolean => true,
  /** Whether a question that was given up may have a higher number than those acknowledged. */
  needsFence: (abandonedUpTo: number, acked: number): boolean => abandonedUpTo > acked,
  /**
   * Whether cancelling work calls its handler with a cancellation: only if the handler has not had
   * a result already.
   */
  tellsCancelled: (hadResult: boolean): boolean => !hadResult,
  /** Whether work has lost its entity to a deletion: see work/deletion.ts. */
  isDetached: (work: Work): boolean => (work.isDetached ?? work.isErasable) === true,
  /** Whether the result of an activity is stored when its handler throws. */
  keepsResult: (): boolean => true,
  /**
   * The latest wall-clock time at which a backoff can end. A later end must have been set by a
   * clock that was ahead.
   */
  latestEnd: (now: number, waitMsMax: number): number => Math.ceil(now + waitMsMax) + 1,
  /**
   * Whether another activity with the same `queue` value may start while `size` are admitted. An
   * activity that waits for a retry still counts towards `concurrency`.
   */
  hasRoom: (size: number, concurrency: number, _latest: Work): boolean => size < concurrency,
  /**
   * How many answers a session keeps before its sender is asked which requests are still open: see
   * requests/confirmation.ts.
   */
  unconfirmedMax: 1000,
  /** How many open requests a sender lists in one report at most. */
  reportedMax: 1000,
  /**
   * How many durable questions from one agent or shard a receiver keeps in its dedup table. Further
   * questions wait.
   */
  questionsMax: 1_000_000,
};

export type WorkRules = typeof workRules;

/** The rules for an agent: `workRules`, unless a test has overridden them. */
export function workRulesOf({ derived }: AgentDefinition): WorkRules {
  return derived?.workRules as WorkRules | undefined ?? workRules;
}
