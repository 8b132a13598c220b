// How a task ends, and which outcome `all` or `race` gives if its tasks end in different ways.

import { NonRetryableError } from "../contract/activity.ts";
import { fieldsOf } from "../data/record.ts";
import { messageOf } from "../error.ts";
import { CancelledError, StepFailedError } from "./flow.ts";

export type Outcome =
  | { readonly ok: true; readonly value: unknown }
  /**
   * `isUndo`: the task threw this during its cleanup after a cancel or a restart, so the cleanup
   * may be incomplete.
   */
  | { readonly ok: false; readonly error: unknown; readonly isUndo?: boolean };

export const nothing: Outcome = { ok: true, value: undefined };

/** The outcome of a task that a restart has ended. Compared by identity. */
export const restarting: Outcome = { ok: true, value: undefined };

export const cancelled = (): Outcome => ({ ok: false, error: new CancelledError() });

export const isCancelled = (outcome: Outcome): boolean =>
  !outcome.ok && outcome.error instanceof CancelledError;

const isFailedUndo = (outcome: Outcome): boolean => !outcome.ok && outcome.isUndo === true;

/** Whether an error is a cancellation or wraps one, as when a `catch` adds context to errors. */
export function wrapsCancellation(error: unknown): boolean {
  if (error instanceof StepFailedError) return false;
  return error instanceof CancelledError || fieldsOf(error).cause instanceof CancelledError ||
    messageOf(error).includes(new CancelledError().message);
}

/** Whether an error is one that workflows handle: a failed step, a cancellation, or a refusal of their own. */
export const isExpected = (error: unknown): boolean =>
  error instanceof NonRetryableError || error instanceof StepFailedError ||
  error instanceof CancelledError;

/** Whether an error may end a run. Any other error makes the run stuck. */
export const isDeliberate = (error: unknown, isRunCancelled: boolean): boolean =>
  isExpected(error) || (isRunCancelled && wrapsCancellation(error));

/**
 * Chooses between the outcome so far of an `all` or a `race`, and that of a task that it has
 * stopped. An error during cleanup takes precedence over a restart, and a restart over the rest.
 *
 * @param wasInterrupted Whether the task has seen the stop; false if it took only shielded steps.
 */
export function prevailing(first: Outcome, later: Outcome, wasInterrupted: boolean): Outcome {
  if (isFailedUndo(first)) return first;
  if (isFailedUndo(later) || later === restarting) return later;
  return prevailingInFormat4(first, later, wasInterrupted);
}

/** Format 4's rule for {@linkcode prevailing}: a later error replaces only a cancellation. */
export function prevailingInFormat4(
  first: Outcome,
  later: Outcome,
  wasInterrupted: boolean,
): Outcome {
  return !later.ok && wasInterrupted && isCancelled(first) ? later : first;
}
