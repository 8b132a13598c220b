// An activity has succeeded, but its result does not fit `output`, or cannot be stored. A handler that got a failure might
// charge a second card, and another attempt would return the same. So the work waits for repair, as failing work.

import { errorLengthMax } from "../../error.ts";
import type { Activity, KeptResult, Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { postponement } from "./work.ts";

/** The note of such a result. It has `name`, `id`, `error`, and the `key` of an entity. */
export const unusableNote = "activity.unusable";

/** The start of the work's error. It is stored, and is all that marks a success whose result was not. */
const successPrefix = "it has succeeded, but ";

/** Whether the outcome of some work is known, though its handler has not had it. */
export function hasOutcome({ result, isHeld, error }: Work): boolean {
  return result !== undefined || (isHeld === true && error?.startsWith(successPrefix) === true);
}

/** Keeps the result, to be parsed again later, since new code may accept it. Without a result, holds the work. */
export function awaitRepair(
  step: Step,
  [id, work]: readonly [string, Activity],
  why: string,
  result?: KeptResult,
): void {
  const { name, throws = 0, origin: { entity: key } } = work;
  const error = (successPrefix + why).slice(0, errorLengthMax);
  step.note(unusableNote, { name, id, ...key !== undefined && { key }, error });
  if (result !== undefined) {
    step.appendToLedger(postponement(step, [id, work], error, result));
    return;
  }
  step.appendToLedger(["amended", id, { isHeld: true, error, throws: throws + 1, starts: null }]);
}
