// Deletes entities. The activities and questions of earlier steps go on, but are detached: they no
// longer belong to whatever has the key. Their handlers get a temporary state, which is dropped
// with its timers and alarms after the step, and the work that they begin is detached too. The mark
// is on the work, so nothing need be kept of a deleted key.
//
// A request that waits on a deleted entity fails, unless an activity or a question can still answer
// it. Answering later takes its `ctx.request`, or work that was begun for it. So waiting requests
// are found by searching the entity's state and alarms, and need no extra record.

import { detachQuestions } from "../../definitions/ask.ts";
import { clearAlarm } from "./alarms.ts";
import { dropVolatile, valuesIn } from "./entities.ts";
import type { Amendment, Work } from "../records/ledger.ts";
import { failCaller, readCaller } from "../requests/requests.ts";
import { dataOf, type Step } from "../step.ts";
import { isDetached, workAmong } from "./work.ts";
import { isWaiting } from "../requests/waiting.ts";
import { withoutHolder } from "./holders.ts";

/**
 * Resets the current entity, clears its timers and alarms, and detaches its earlier work. Returns
 * whether there is a state to delete: a stored one, or the temporary one of detached work.
 */
export function deleteEntity(step: Step, key: string): boolean {
  const scope = step.scope ??= {};
  const orphans = scope.orphans ??= [];
  for (const value of valuesIn(scope.entity)) {
    const caller = readCaller(value);
    if (caller !== undefined) orphans.push(caller);
  }
  const { definition, attrs, state } = step.instance;
  if (scope.entity !== undefined) scope.entity.durable = definition.derived?.entity?.durable(attrs);
  if (scope.isDetached) return true;
  scope.isChanged = false;
  scope.isDeleted = true;
  detachQuestions(state, scope);
  for (const [name, own] of dropVolatile(step, key)) step.disarmTimer(name, own);
  const begun = new Set(scope.begunForEntity);
  for (const [id, work] of unsettledWork(step, key)) {
    if (work.kind !== "alarm") {
      const marks = marksFor(work, begun.has(id));
      if (marks !== undefined) step.appendToLedger(["amended", id, marks]);
      continue;
    }
    const caller = clearAlarm(step, work.name, work.key)?.origin.caller;
    if (caller !== undefined) orphans.push(caller);
  }
  return dataOf(step).entities.has(key);
}

/** The work of an entity, without most of that which earlier deletions have dealt with. */
function unsettledWork(step: Step, key: string): (readonly [id: string, work: Work])[] {
  return [...workAmong(step, key, dataOf(step).ledger.unsettled.of(key))];
}

/**
 * The marks that a deletion adds to some work, if any. It detaches all work of earlier steps, and
 * erasure.ts erases those activities if they give up. What a deleting step begins, such as the
 * shipping of a cart, is detached only by a later deletion, and is never erased.
 */
function marksFor(work: Work, isOfThisStep: boolean): Amendment | undefined {
  if (isOfThisStep) return work.outlivesEntity ? undefined : { outlivesEntity: true };
  if (work.kind === "activity" && !work.outlivesEntity && !work.isErasable) {
    return { isDetached: true, isErasable: true };
  }
  return work.isDetached ? undefined : { isDetached: true };
}

/**
 * Fails the waiting requests that nothing can answer any more. Runs after a handler that has
 * deleted its entity, or has completed work of a deleted entity.
 */
export function failOrphans(step: Step): void {
  const { scope = {} } = step;
  const { key = "", caller, answer, isNamed, hasSent, orphans = [] } = scope;
  // A temporary state holds no request beyond this step.
  if (scope.isDetached) delete scope.entity;
  const mayBeHeld = isNamed && (hasSent || !scope.isDetached);
  // In a strict agent, a request that its first step has not answered is left to abandoned.ts.
  const mustAnswer = answer === null && step.instance.definition.strict;
  const all = caller === undefined || mayBeHeld || mustAnswer ? orphans : [...orphans, caller];
  const waiting = all.filter((each) => isWaiting(step, each));
  markOrphanWork(step, key);
  if (waiting.length === 0) return;
  // A request in its first step can be held only by work that this step has begun.
  const isFirstStep = orphans.length === 0 && scope.work === undefined && answer === null;
  const unheld = withoutHolder(
    step,
    key,
    waiting,
    { left: Infinity },
    isFirstStep ? scope.begun ?? [] : undefined,
  );
  for (const each of unheld) {
    failCaller(
      step,
      each,
      "deleted",
      `entity ${JSON.stringify(key)} was deleted while the request waited`,
    );
  }
}

/** Marks the work on which a request waits, so that its end looks for orphans again. */
function markOrphanWork(step: Step, key: string): void {
  for (const [id, work] of unsettledWork(step, key)) {
    const { origin: { caller }, isOrphan } = work;
    if (step.scope?.isDetached && !isDetached(step, work)) continue;
    if (!isOrphan && caller !== undefined && isWaiting(step, caller)) {
      step.appendToLedger(["amended", id, { isOrphan: true }]);
    }
    if (work.kind !== "alarm" && marksFor(work, false) === undefined) {
      dataOf(step).ledger.unsettled.settle(key, id);
    }
  }
}
