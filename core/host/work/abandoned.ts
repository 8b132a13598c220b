// Abandoned requests: those that wait, and that nothing can answer (holders.ts). With `strict`, the
// step that abandons its request fails. Otherwise the request is reported to operators.
//
// Reports are not stored. A caller that still waits repeats its request, which is then judged
// again. That also finds a request whose holder was lost in a crash, or dropped by another step.

import type { AnyMessage } from "../../contract/agent.ts";
import { isWorkflow } from "../../contract/is_workflow.ts";
import { digestOf } from "../../data/digest.ts";
import { openQuestionsOf } from "../../definitions/ask.ts";
import { entityKeyOf } from "../../definitions/entities.ts";
import { resultType } from "../../messages/inspection.ts";
import type { Caller } from "../records/ledger.ts";
import type { Scope, Step } from "../step.ts";
import { findWork, workOfEntity } from "./work.ts";
import {
  handlesOutcome,
  hasHandler,
  identityOf,
  mayName,
  stateFor,
  withoutHolder,
} from "./holders.ts";
import { abandonedEvent, type Report } from "../reports.ts";
import { isWaiting } from "../requests/waiting.ts";

/**
 * Judges the request or query that a step has served, once its handler has returned.
 *
 * @throws {TypeError} if the agent is `strict`, and the step has abandoned it.
 */
export function judgeStep(step: Step, scope: Scope, caller: Caller): void {
  const isFirst = scope.work === undefined && step.completed === undefined;
  if (scope.isRefused || !isJudged(step, caller)) return;
  if (scope.repeated !== undefined) return judgeRepetition(step, caller, scope.repeated);
  if (caller.slot === undefined) {
    // No record says whether such a caller has its answer, so only its plain questions can tell.
    const mayBeAnswered = scope.isAnswered || scope.work !== undefined;
    if (mayBeAnswered || scope.isNamed || scope.begun) {
      excuseQuestions(step, scope.questions, caller);
    }
    if (mayBeAnswered) return;
  } else if (isFirst ? scope.answer !== null : !isWaiting(step, caller)) return;
  if (isPassedOn(step, scope, caller)) return excuseLaterSteps(step, scope, caller);
  if (hasOwnHolder(step, scope)) return;
  const { definition, reports } = step.instance;
  if (!isFirst || scope.isNamed) {
    // A report can wait for the next repetition, so it must not slow down a busy agent.
    const budget = definition.strict ? undefined : reports.budgetAt(step.now);
    if (withoutHolder(step, scope.key, [caller], budget).length === 0) return;
  }
  const type = scope.type ?? typesAnsweredBy(step, scope, caller).join(" or ");
  // A later step is retried while its request waits, so an operator must be able to end that wait.
  if (!definition.strict || !isFirst) report(step, { caller, type, key: scope.key });
  if (!definition.strict) return;
  const error = new TypeError(
    `Cannot leave ${type} with no way to an answer: ${adviceFor(step, scope)}`,
  );
  // The handler has returned, so the stack would show only Ovid's own frames.
  throw Object.assign(error, { stack: String(error) });
}

/** Whether the step's own work or questions will run a handler. That spares most steps a search. */
function hasOwnHolder(step: Step, { begun = [], questions }: Scope): boolean {
  const { definition, state } = step.instance;
  for (const id of begun) {
    const work = findWork(step, id);
    if (work !== undefined && hasHandler(definition, work)) return true;
  }
  for (const number of questions ?? []) {
    const question = openQuestionsOf(state)?.get(number);
    if (question !== undefined && handlesOutcome(definition, question.message.type)) return true;
  }
  return false;
}

function adviceFor({ wallNow }: Step, scope: Scope): string {
  const [, work] = scope.work ?? [];
  if (work?.kind === "question" && wallNow >= (work.endsAt ?? Infinity)) {
    return `call ctx.answer in onTimeout.${work.message.type}`;
  }
  return scope.isQuery
    ? "call ctx.answer, or ask a question whose handler does"
    : "call ctx.answer, begin work whose handler does, or keep ctx.request in the durable state";
}

/** Judges a request that its caller has repeated, unless it has its answer. */
function judgeRepetition(step: Step, caller: Caller, message: AnyMessage): void {
  const { definition: { keyedBy }, reports } = step.instance;
  if (!isWaiting(step, caller)) return;
  const key = keyedBy === undefined ? undefined : entityKeyOf(message[keyedBy]);
  if (reports.get(idOf(caller, key)) === undefined) {
    const budget = reports.budgetAt(step.now);
    if (budget.left <= 0 || reports.passedOn.has(caller.answer)) return;
    if (withoutHolder(step, key, [caller], budget).length === 0) return;
  }
  report(step, { caller, type: message.type, key });
}

/** Ovid's own handlers answer inspections, and the requests of a workflow. */
const isJudged = ({ instance }: Step, { answer }: Caller): boolean =>
  answer !== resultType && !isWorkflow(instance.definition);

/** Whether `ctx.request` may have left its entity, so that a later message can bring it back. */
function isPassedOn(step: Step, scope: Scope, caller: Caller): boolean {
  const [, work] = scope.work ?? [];
  if (scope.isExcused || work?.isExcused) return true;
  const mayHaveLeft = (scope.isNamed && scope.hasSent) ||
    (work !== undefined && work.kind !== "alarm" && mayName(step, work, caller));
  return mayHaveLeft && !mayName(step, stateFor(step, scope.key, [caller]), caller);
}

/** Lets the other steps that serve a caller end without an answer. */
function excuseLaterSteps(step: Step, scope: Scope, caller: Caller): void {
  excuseQuestions(step, scope.questions, caller);
  if (caller.slot === undefined) return;
  step.instance.reports.passedOn.add(caller.answer);
  const hasEarlierWork = scope.answer === undefined && !scope.isExcused &&
    !scope.work?.[1].isExcused;
  if (hasEarlierWork) excuseQuestions(step, openQuestionsOf(step.instance.state)?.keys(), caller);
  const ids = hasEarlierWork
    ? Array.from(workOfEntity(step, scope.key), ([id]) => id)
    : scope.begun;
  for (const id of ids ?? []) {
    if (!isSameCaller(findWork(step, id)?.origin.caller, caller)) continue;
    step.appendToLedger(["amended", id, { isExcused: true }]);
  }
}

function excuseQuestions(
  { instance }: Step,
  numbers: Iterable<number> | undefined,
  caller: Caller,
): void {
  for (const number of numbers ?? []) {
    const scope = openQuestionsOf(instance.state)?.get(number)?.scope;
    if (scope && isSameCaller(scope.caller as Caller | undefined, caller)) scope.isExcused = true;
  }
}

const isSameCaller = (a: Caller | undefined, b: Caller): boolean =>
  a !== undefined && a.number === b.number && identityOf(a) === identityOf(b);

/** Pending work stores only the type of the answer. The next repetition names the request. */
function typesAnsweredBy({ instance }: Step, { isQuery }: Scope, { answer }: Caller): string[] {
  const declared = instance.definition[isQuery ? "queries" : "requests"] ?? {};
  const types = Object.keys(declared).filter((type) => declared[type] === answer);
  return types.length > 0 ? types : ["a request"];
}

const idOf = (caller: Caller, key: string | undefined): string =>
  `request-${digestOf([key ?? null, identityOf(caller)]).toString(36)}`;

function report(step: Step, found: Pick<Report, "caller" | "type" | "key">): void {
  const { caller, type, key } = found;
  const { reports } = step.instance;
  const id = idOf(caller, key);
  if (reports.get(id) === undefined) {
    step.note(abandonedEvent, { type, ...key !== undefined && { key }, from: caller.agent });
  }
  // A query has no record, so its next copy runs the handler again.
  if (caller.slot !== undefined) reports.add({ ...found, id }, step.wallNow);
}

/** The reported requests that still wait, oldest first. */
export function abandonedIn({ instance, wallNow }: Pick<Step, "instance" | "wallNow">): Report[] {
  return instance.reports.current(wallNow, (caller) => isWaiting({ instance }, caller));
}
