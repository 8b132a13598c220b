// An operator's actions on pending work. Each only changes the ledger. A result then reaches its handler as any other does,
// so it takes effect once, whatever an attempt reports meanwhile.

import { cancelledResult } from "../../activity.ts";
import { isPlainObject, type Json } from "../../data/data.ts";
import type { Inspections, Results } from "../../inspection.ts";
import { clearAlarm } from "../alarms.ts";
import { askAnew } from "../durable_questions.ts";
import type { KeptResult, Work } from "../ledger.ts";
import type { Step } from "../step.ts";
import { readAnswer, readInput, readResult, validateWork } from "../stored_work.ts";
import { endWork, findWork, oldFormatProblem, releaseWork } from "../work.ts";
import { workRulesOf } from "../work_rules.ts";
import { Refusal } from "./refusal.ts";
import { viewOfWork } from "./views.ts";

export function actOnWork(
  step: Step,
  { action, work: id, value, ifFailing, by = step.from }: Inspections["ovid.work"],
): Results["ovid.work"] {
  const work = findWork(step, id);
  if (work === undefined) return {};
  const replacesResult = work.result !== undefined && (action === "cancel" || action === "resolve");
  if (ifFailing && (work.error === undefined || work.isGivenUp || replacesResult)) {
    return { work: viewOfWork(step, id, work), isSkipped: true };
  }
  if (step.isOldFormat) throw new Refusal(oldFormatProblem);
  if (work.isGivenUp && action !== "cancel") {
    throw new Refusal("it has given up, and its handler was told so; cancel takes it off the list");
  }
  const before = viewOfWork(step, id, work);
  if (action === "hold") step.appendToLedger(["amended", id, { isHeld: true }]);
  else if (action === "cancel") cancel(step, id, work);
  else releaseWork(step, id, work, action === "resolve" ? resultOf(step, work, value) : undefined);
  if (work.kind === "question") askAnew(step, work);
  const { kind, name, key } = before;
  step.note("work.action", { action, kind, name, id, ...key !== undefined && { key }, by });
  return { work: before };
}

function cancel(step: Step, id: string, work: Work): void {
  const { tellsCancelled } = workRulesOf(step.instance.definition);
  // Its handler would take a card that was charged for one that was not.
  if (work.result?.ok && validateWork(step.instance.definition, work) === undefined) {
    throw new Refusal(
      "it has succeeded, and only its handler is left to run; mend that and retry it, or resolve it",
    );
  }
  if (work.kind === "alarm") clearAlarm(step, work.name, work.key);
  else if (!tellsCancelled(work.isGivenUp === true)) endWork(step, id);
  else releaseWork(step, id, work, cancelledResult);
}

function resultOf(
  { instance: { definition } }: Step,
  work: Work,
  value: Json | undefined,
): KeptResult {
  if (work.kind === "alarm") throw new Refusal("an alarm has no result; retry or cancel it");
  const result = { ok: true, ...value !== undefined && { value } } as const;
  if (
    work.kind === "question" &&
    (typeof value !== "object" || value === null || !isPlainObject(value))
  ) {
    throw new Refusal("value: expected an object with the fields of the answer");
  }
  const reads = work.kind === "question"
    ? [readAnswer(definition, work, value)]
    : [readInput(definition, work), readResult(definition, work.name, result)];
  for (const read of reads) {
    if (!read.ok) {
      throw new Refusal(
        read.why.replace("it returned what its schema refuses", "its schema refuses this value"),
      );
    }
  }
  return result;
}
