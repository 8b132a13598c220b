// Deletes entities. A request that waits on a deleted entity fails, unless an activity or a
// question can still answer it.
//
// Answering a request later takes its `ctx.request`, or work that was begun for it. So waiting
// requests are found by searching the entity's state and alarms, and need no extra record.

import { clearAlarm } from "./alarms.ts";
import { dropVolatile, valuesIn } from "./entities.ts";
import type { Work } from "../records/ledger.ts";
import { failCaller, readCaller } from "../requests/requests.ts";
import { dataOf, type Step } from "../step.ts";
import { workOfEntity } from "./work.ts";
import { isWaiting } from "../requests/waiting.ts";
import { withoutHolder } from "./holders.ts";

/** Resets the current entity, and clears its timers and alarms. Returns whether it was stored. */
export function deleteEntity(step: Step, key: string): boolean {
  const scope = step.scope ??= {};
  const orphans = scope.orphans ??= [];
  scope.isChanged = false;
  scope.isDeleted = true;
  for (const value of valuesIn(scope.entity)) {
    const caller = readCaller(value);
    if (caller !== undefined) orphans.push(caller);
  }
  for (const [name, own] of dropVolatile(step, key)) step.disarmTimer(name, own);
  const begun = new Set(scope.begunForEntity);
  for (const [id, work] of [...workOfEntity(step, key)]) {
    if (work.kind !== "alarm") {
      markForErasure(step, id, work, begun.has(id));
      continue;
    }
    const caller = clearAlarm(step, work.name, work.key)?.origin.caller;
    if (caller !== undefined) orphans.push(caller);
  }
  const { definition, attrs } = step.instance;
  if (scope.entity !== undefined) scope.entity.durable = definition["~entity"]?.durable(attrs);
  return dataOf(step).entities.has(key);
}

/**
 * A deletion abandons only the activities of earlier steps, which erasure.ts erases if they give
 * up. What a deleting step begins, such as the shipping of a cart, survives later deletions too.
 */
function markForErasure(step: Step, id: string, work: Work, isOfThisStep: boolean): void {
  if (work.outlivesEntity || work.isErasable) return;
  if (isOfThisStep) step.appendToLedger(["amended", id, { outlivesEntity: true }]);
  else if (work.kind === "activity") step.appendToLedger(["amended", id, { isErasable: true }]);
}

/**
 * Fails the waiting requests that nothing can answer any more. Runs after a handler that has
 * deleted its entity, or has completed work of a deleted entity.
 */
export function failOrphans(step: Step): void {
  const { key = "", caller, answer, isNamed, orphans = [] } = step.scope ?? {};
  // In a strict agent, a request that its first step has not answered is left to abandoned.ts.
  const mustAnswer = answer === null && step.instance.definition.strict;
  const all = caller === undefined || isNamed || mustAnswer ? orphans : [...orphans, caller];
  const waiting = all.filter((each) => isWaiting(step, each));
  for (const [id, { origin, isOrphan }] of [...workOfEntity(step, key)]) {
    if (isOrphan || origin.caller === undefined || !isWaiting(step, origin.caller)) continue;
    step.appendToLedger(["amended", id, { isOrphan: true }]);
  }
  if (waiting.length === 0) return;
  for (const each of withoutHolder(step, key, waiting, { left: Infinity })) {
    failCaller(
      step,
      each,
      "deleted",
      `entity ${JSON.stringify(key)} was deleted while the request waited`,
    );
  }
}
