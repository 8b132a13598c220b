// Handles an activity that has succeeded, but whose result does not fit `output` or cannot be
// stored. Reporting a failure would be unsafe: the handler might repeat a payment with another
// card. A retry would return the same result. So the work waits for repair, listed as failing.

import { successPrefix } from "../../messages/work_wording.ts";
import { shortError } from "../../error.ts";
import type { Activity, KeptResult, Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { readResult } from "./stored_work.ts";
import { postponement } from "./work.ts";

/** The note about an unusable result. It has `name`, `id`, `error`, and the entity's `key`. */
export const unusableNote = "activity.unusable";

/** Whether the outcome of pending work is known, but has not reached its handler yet. */
export function hasOutcome({ result, isHeld, error }: Work): boolean {
  return result !== undefined || (isHeld === true && error?.startsWith(successPrefix) === true);
}

/** Whether work is held because it has succeeded with a result that could not be stored. */
export const hasLostResult = (work: Work): boolean => hasOutcome(work) && work.result === undefined;

/** Whether an activity has a stored result that its schema refuses. */
export const hasRefusedResult = ({ instance }: Step, work: Work): boolean =>
  work.kind === "activity" && work.result !== undefined &&
  !readResult(instance.definition, work.name, work.result).ok;

/** Whether work has succeeded with an unusable result, so that a retry runs it a second time. */
export const wouldRepeat = (step: Step, work: Work): boolean =>
  !work.isGivenUp && (hasLostResult(work) || hasRefusedResult(step, work));

/**
 * Stores an unusable result to be parsed again at the next start, since new code may accept it.
 * Without `result`, holds the work for an operator.
 */
export function awaitRepair(
  step: Step,
  [id, work]: readonly [string, Activity],
  why: string,
  result?: KeptResult,
): void {
  const { name, throws = 0, origin: { entity: key } } = work;
  const error = shortError(successPrefix + why);
  step.note(unusableNote, { name, id, ...key !== undefined && { key }, error });
  if (result !== undefined) {
    step.appendToLedger(postponement(step, [id, work], error, result, true));
    return;
  }
  step.appendToLedger(["amended", id, { isHeld: true, error, throws: throws + 1, starts: null }]);
}
