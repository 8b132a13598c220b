// An operator's actions on pending work: hold, release, retry, resolve and cancel. Each only changes
// the ledger. A result then reaches its handler in the usual way, so it takes effect once, whatever
// a running attempt reports meanwhile.

import { cancelledResult } from "../../contract/activity.ts";
import { blankStamp } from "../../contract/stamp.ts";
import type { Json } from "../../data/data.ts";
import { ownValue } from "../../data/record.ts";
import {
  type Inspections,
  restoreHold,
  type Results,
  type WorkAction,
} from "../../messages/inspection.ts";
import { restartAttempt } from "../work/activities.ts";
import { type Alarm, clearAlarm } from "../work/alarms.ts";
import { askAnew } from "../work/durable_questions.ts";
import {
  type Activity,
  type DurableQuestion,
  isMarker,
  type KeptResult,
  type Work,
} from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { readAnswer, readInput, readResult, validateWork } from "../work/stored_work.ts";
import { endWork, findWork, releaseWork, retryIfWaiting } from "../work/work.ts";
import { workRulesOf } from "../work_rules.ts";
import { InspectionRefusal, requireAnswerFields } from "./refusal.ts";
import { viewOfWork } from "./views.ts";
import { isStale } from "./work_stamp.ts";
import { hasLostResult, hasOutcome, hasRefusedResult } from "../work/unusable_result.ts";
import { beginRetry, isUnhandled, retryOf } from "../work/given_up.ts";
import { messageOf } from "../../error.ts";
import { holdActivity, isActivityHeld, releaseActivity } from "../work/activity_holds.ts";
import { isHeldByRestore, releaseRestored } from "../work/restore_hold.ts";

export function actOnWork(
  step: Step,
  { action, work: id, value, ifFailing, stamp }: Inspections["ovid.work"],
): Results["ovid.work"] {
  const work = findWork(step, id);
  if (work === undefined || isMarker(work)) return {};
  // Leave out `thrownAt`: the dedup table stores this answer, and stacks are never stored.
  const { thrownAt: _, ...before } = viewOfWork(step, id, work);
  if (ifFailing && isSkipped(step, action, work)) return { work: before, isSkipped: true };
  const problem = validateAction(step, action, work);
  // If a command has no stamp and the action is invalid anyway, report that, and not the missing
  // stamp.
  const isChecked = stamp !== undefined && (stamp !== blankStamp || problem === undefined);
  if (isChecked && isStale(step, action, [id, work], stamp)) {
    return { work: before, isSkipped: true, isStale: true };
  }
  if (problem !== undefined) throw new InspectionRefusal(problem);
  const wasHeld = work.isHeld === true;
  if (action === "release") {
    if (wasHeld) endHold(step, id, work);
    return { work: before, wasHeld };
  }
  if (action === "hold") step.appendToLedger(["amended", id, { isHeld: true }]);
  else if (action === "cancel") cancel(step, id, work);
  else if (work.kind === "activity" && work.isGivenUp) retryGivenUp(step, id, work);
  else if (action === "retry") retry(step, id, work, ifFailing === true);
  else if (work.kind === "alarm") fireNow(step, id, work, value);
  else releaseWork(step, id, work, resultOf(step, work, value));
  if (work.kind === "question") askAnew(step, work);
  return { work: before, ...action === "hold" && { wasHeld } };
}

/** Holds or releases all work of an activity. Returns whether it was held before. */
export function actOnActivity(step: Step, action: WorkAction, name: string): boolean {
  if (action !== "hold" && action !== "release") {
    throw new InspectionRefusal(
      "only hold and release apply to all work of an activity; release it, and then act on its failing work",
    );
  }
  if (action === "release" && name === restoreHold) return releaseRestored(step);
  const wasHeld = isActivityHeld(step, name);
  const declared = Object.keys(step.instance.definition.activities ?? {});
  // A deploy may have removed an activity that is still held.
  if (!wasHeld && !declared.includes(name)) {
    const known = declared.length > 0 ? `expected one of ${declared.join(", ")}` : "nor any other";
    throw new InspectionRefusal(
      `it has no activity ${JSON.stringify(name.slice(0, 100))}, ${known}`,
    );
  }
  if (action === "release" && !wasHeld && isHeldByRestore(step)) {
    throw new InspectionRefusal(
      "a restore holds all its activities, and only ovid release ends that",
    );
  }
  if (action === "hold" && !wasHeld) holdActivity(step, name);
  if (action === "release" && wasHeld) releaseActivity(step, name);
  return wasHeld;
}

/** Whether a bulk action on failing work (`ifFailing`) skips this work. */
function isSkipped(step: Step, action: WorkAction, work: Work): boolean {
  if (work.isGivenUp) {
    return !isUnhandled(step, work) || validateGivenUp(step, action, work) !== undefined;
  }
  if (action === "release" && (!work.isHeld || hasLostResult(work))) return true;
  const replacesResult = hasOutcome(work) && (action === "cancel" || action === "resolve");
  return work.error === undefined || replacesResult;
}

/** Why an action is refused, whatever value it comes with; undefined if it is not. */
export function validateAction(step: Step, action: WorkAction, work: Work): string | undefined {
  const { definition } = step.instance;
  const problem = validateGivenUp(step, action, work);
  if (problem !== undefined) return `${problem}; cancel takes it off the list`;
  // Only the hold keeps an activity with a lost result from having its effect a second time.
  if (action === "release" && hasLostResult(work)) {
    return "it has succeeded, and its result could not be stored; resolve it, or retry runs it again";
  }
  if (action !== "cancel") return undefined;
  // Cancelling would tell the handler that a side effect, such as a payment, has not happened.
  if (work.result?.ok && validateWork(definition, work) === undefined) {
    return "it has succeeded, and only its handler is left to run; mend that and retry it, or resolve it";
  }
  return work.kind === "alarm" ? ownValue(definition.requiredAlarms, work.name) : undefined;
}

/**
 * Why an action does not apply to work that has given up; undefined if it does, or for other work.
 */
function validateGivenUp(step: Step, action: WorkAction, work: Work): string | undefined {
  if (!work.isGivenUp || action === "cancel") return undefined;
  if (!isUnhandled(step, work)) return "it has given up, and its handler was told so";
  if (!work.retryOrigin) return "ovid compact has erased its input, or the input was never stored";
  return action === "retry" ? undefined : "it has given up; retry runs it again";
}

/**
 * Ends the hold on one piece of work. Its due time stays, and so does a hold on its whole activity,
 * or that of a restore.
 */
function endHold(step: Step, id: string, work: Work): void {
  step.appendToLedger(["amended", id, { isHeld: null }]);
  retryIfWaiting(step, id, work);
  if (work.kind === "question") askAnew(step, work);
}

function retryGivenUp(step: Step, id: string, work: Activity): void {
  let pending: Activity;
  try {
    pending = retryOf(step, work);
  } catch (error) {
    throw new InspectionRefusal(messageOf(error));
  }
  const problem = validateWork(step.instance.definition, pending);
  if (problem !== undefined) throw new InspectionRefusal(problem);
  beginRetry(step, id, pending);
}

/**
 * Retries work at once, and ends an attempt that is running. Unless `keepsResult`, a stored result
 * that the schema still refuses is dropped, so that the activity runs again: its code may have been
 * fixed.
 */
function retry(step: Step, id: string, work: Work, keepsResult: boolean): void {
  restartAttempt(step, id, "an operator has ended its attempt");
  if (hasRefusedResult(step, work) && !keepsResult) {
    step.appendToLedger(["amended", id, { result: null, starts: null }]);
  }
  releaseWork(step, id, work);
}

function cancel(step: Step, id: string, work: Work): void {
  const { tellsCancelled } = workRulesOf(step.instance.definition);
  if (work.kind === "alarm") clearAlarm(step, work.name, work.key);
  else if (!tellsCancelled(work.isGivenUp === true)) endWork(step, id);
  else releaseWork(step, id, work, cancelledResult);
}

function fireNow(step: Step, id: string, alarm: Alarm, value: Json = null): void {
  if (value !== null) {
    throw new InspectionRefusal("an alarm has no result; resolve it with null to fire it now");
  }
  step.appendToLedger(["amended", id, { at: Math.floor(step.wallNow) }]);
  releaseWork(step, id, alarm);
}

function resultOf(
  { instance: { definition } }: Step,
  work: Activity | DurableQuestion,
  value: Json | undefined,
): KeptResult {
  const result = { ok: true, ...value !== undefined && { value } } as const;
  if (work.kind === "question") requireAnswerFields(value);
  const misfit = "its schema refuses this value";
  const reads = work.kind === "question"
    ? [readAnswer(definition, work, value)]
    : [readInput(definition, work), readResult(definition, work.name, result, misfit)];
  for (const read of reads) if (!read.ok) throw new InspectionRefusal(read.why);
  return result;
}
