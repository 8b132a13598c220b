// Shows abandoned requests, which nothing can answer any more, to operators as failing work. An
// operator ends such a request with `resolve` or `cancel`.

import type { Json } from "../../data/data.ts";
import type { Inspections, Results, WorkAction, WorkView } from "../../messages/inspection.ts";
import { answerBodyFor } from "../../schema/fields/message.ts";
import { anything, describeMismatch } from "../../schema/schema.ts";
import { abandonedError, type AbandonedReport } from "../reports.ts";
import { answerCaller, failCaller } from "../requests/requests.ts";
import type { Step } from "../step.ts";
import { InspectionRefusal, requireAnswerFields } from "./refusal.ts";
import { isWaiting } from "../requests/waiting.ts";

export function viewOfRequest({ id, type, key, since }: AbandonedReport): WorkView {
  return {
    id,
    kind: "request",
    name: type,
    ...key !== undefined && { key },
    status: "waiting",
    attempts: 1,
    error: abandonedError,
    since,
  };
}

/** The report of the abandoned request with this id, if the request is still unanswered. */
export function findAbandoned(step: Step, id: string): AbandonedReport | undefined {
  const report = step.instance.reports.get(id);
  return report && isWaiting(step, report.caller) ? report : undefined;
}

/** Applies an operator's action to an abandoned request; undefined if the id names none. */
export function actOnRequest(
  step: Step,
  { action, work: id, value, ifFailing }: Inspections["ovid.work"],
): Results["ovid.work"] | undefined {
  const report = findAbandoned(step, id);
  if (report === undefined) return undefined;
  const work = viewOfRequest(report);
  // A bulk retry, hold or release skips the request instead of failing. It selects work by name,
  // and may be meant for an activity of the same name.
  if (ifFailing && action !== "cancel" && action !== "resolve") return { work, isSkipped: true };
  endWait(step, report, action, value);
  return { work };
}

function endWait(step: Step, { caller }: AbandonedReport, action: WorkAction, value?: Json): void {
  if (action === "cancel") {
    const why = "nothing could answer the request, and an operator has cancelled it";
    return failCaller(step, caller, "later", why, { isLater: true, isFinal: true });
  }
  if (action !== "resolve") {
    throw new InspectionRefusal(
      "the request has taken effect; resolve it with an answer, or cancel it",
    );
  }
  requireAnswerFields(value);
  const answer = { ...value, type: caller.answer };
  const schema = step.instance.definition.protocol[answer.type] ?? anything;
  const sent = { ...caller.id !== undefined && { id: caller.id }, ...answer };
  const problem = describeMismatch(schema, answerBodyFor(schema, sent), "answer");
  if (problem !== undefined) throw new InspectionRefusal(`its schema refuses the ${problem}`);
  answerCaller(step, caller, answer);
}
