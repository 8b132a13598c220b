// How a task ends, and which outcome `all` or `race` gives if its tasks end in different ways.

import { isNonRetryable } from "../contract/activity.ts";
import { fieldsOf } from "../data/record.ts";
import { messageOf } from "../error.ts";
import { CancelledError, StepFailedError } from "./flow.ts";

export type Outcome =
  | { readonly ok: true; readonly value: unknown }
  /** `isUndo`: a stopped task has thrown the error after further steps, so its work may not be undone. */
  | { readonly ok: false; readonly error: unknown; readonly isUndo?: boolean };

export const nothing: Outcome = { ok: true, value: undefined };

/** The outcome of a task that a restart has ended. It is known by its identity. */
export const restarting: Outcome = { ok: true, value: undefined };

export const cancelled = (): Outcome => ({ ok: false, error: new CancelledError() });

export const isCancelled = (outcome: Outcome): boolean =>
  !outcome.ok && outcome.error instanceof CancelledError;

const isFailedUndo = (outcome: Outcome): boolean => !outcome.ok && outcome.isUndo === true;

/** Whether an error only passes a cancellation on, as those of a `catch` that adds some words to each error do. */
export function wrapsCancellation(error: unknown): boolean {
  if (error instanceof StepFailedError) return false;
  return error instanceof CancelledError || fieldsOf(error).cause instanceof CancelledError ||
    messageOf(error).includes(new CancelledError().message);
}

/** Whether an error may end a run with `recover`. Any other makes the run stuck. */
export const isDeliberate = (error: unknown, isRunCancelled: boolean): boolean =>
  isNonRetryable(error) || error instanceof StepFailedError || error instanceof CancelledError ||
  (isRunCancelled && wrapsCancellation(error));

/**
 * Chooses between the outcome of a join so far, and that of a task which the join has stopped. A failed undo prevails over
 * a restart, and a restart over all else.
 *
 * @param wasInterrupted Whether the stop has reached the task. It has not if the task took only shielded steps.
 */
export function prevailing(first: Outcome, later: Outcome, wasInterrupted: boolean): Outcome {
  if (isFailedUndo(first)) return first;
  if (isFailedUndo(later) || later === restarting) return later;
  return prevailingInFormat4(first, later, wasInterrupted);
}

/** In format 4, a later error takes the place of a cancellation only. */
export function prevailingInFormat4(
  first: Outcome,
  later: Outcome,
  wasInterrupted: boolean,
): Outcome {
  return !later.ok && wasInterrupted && isCancelled(first) ? later : first;
}
