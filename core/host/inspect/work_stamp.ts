// The stamp of pending work (../../contract/stamp.ts), and the check of an action against it. Its
// first part names the work and its outcome. Failed attempts do not change that, or no action on
// failing work could succeed. A second part names the hold or the attempt that a retry would end.

import { blankStamp, isCurrent, partsOfStamp, stampPartOf } from "../../contract/stamp.ts";
import type { WorkAction } from "../../messages/inspection.ts";
import type { Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { hasOutcome, wouldRepeat } from "../work/unusable_result.ts";

export function stampOfWork(step: Step, id: string, work: Work): string {
  const { kind, since, at, error, result, isGivenUp, isRetried, isHeld, failures, throws } = work;
  // An alarm that is set again has the same id, and so has an activity that gives up again.
  const hasOwnTime = isGivenUp || (kind === "alarm" && error === undefined);
  const own = [id, since, hasOwnTime && at, isGivenUp, isRetried, hasOutcome(work), result];
  const isRunning = step.attempts.has(id);
  const repeats = wouldRepeat(step, work);
  if (!isHeld && !isRunning && !repeats) return stampPartOf(own);
  const ended = [isHeld, isRunning && (failures ?? 0), repeats && throws];
  return `${stampPartOf(own)}-${stampPartOf(ended)}`;
}

/** Whether an action was chosen for another state of the work. A hold does no harm in any state. */
export function isStale(
  step: Step,
  action: WorkAction,
  [id, work]: readonly [string, Work],
  stamp: string,
): boolean {
  if (action === "hold") return false;
  if (stamp === blankStamp) return mayOverrule(step, action, work);
  const present = stampOfWork(step, id, work);
  // If the hold or the attempt has ended by itself, a retry does less than the operator has meant.
  if (action === "retry") return !isCurrent(present, stamp);
  return partsOfStamp(stamp)[0] !== partsOfStamp(present)[0];
}

/** Whether an action would repeat a success, replace an outcome, or end another operator's retry. */
function mayOverrule(step: Step, action: WorkAction, work: Work): boolean {
  if (action === "retry") return wouldRepeat(step, work);
  return action !== "release" && !work.isGivenUp && (hasOutcome(work) || work.isRetried === true);
}
