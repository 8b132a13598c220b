// Durable questions: pending work that is asked until it is answered, also after a crash. All copies have the same
// identity, so a receiver that declares it as a request lets it take effect once.
//
// The ledger takes the place of a `Session` (../../messages/retry.ts): it gives the numbers, and its open questions may be on disk only.

import type { AnyMessage, AskOptions } from "../../contract/agent.ts";
import { failureHandlerOf, readQuestion } from "../../definitions/ask.ts";
import { copyJson } from "../../data/data.ts";
import { errorLengthMax, messageOf } from "../../error.ts";
import { causeOfFailure, endsQuestion, type Failure } from "../../messages/failure.ts";
import { retryMsMinOf } from "../../messages/bulk.ts";
import type { AgentId } from "../../id.ts";
import { agentRetryMs, backoffMs, jitter, requestTag } from "../../messages/retry.ts";
import { requestField, withoutTags } from "../../contract/tags.ts";
import {
  type OpenReport,
  reportFor,
  wantedBy,
  type WantedReport,
  withReport,
} from "../../messages/open_report.ts";
import { sortable } from "../../store.ts";
import type { DurableQuestion, KeptResult, LedgerRecord } from "../records/ledger.ts";
import { parseQueueKey, prefixOf, questionQueue } from "../rows/queues.ts";
import { agendaOf, dataOf, type Step } from "../step.ts";
import {
  beginWork,
  completeWork,
  findWork,
  isDue,
  nextWorkNumber,
  postponement,
  questionId,
  traceOfWork,
  waitAfterThrowMs,
  workTimer,
} from "./work.ts";
import { forgetTaken, isTaken, nextProbe, takeReceipt } from "./probes.ts";
import { bodyOf, readAnswer } from "./stored_work.ts";
import { failCaller, passRefusal } from "../requests/requests.ts";
import { forgetRepeat, mayRepeat } from "./repeats.ts";
import { ownValue } from "../../data/record.ts";
import { isWaiting } from "../requests/waiting.ts";

/** No timer is set for longer: the time of day may move meanwhile. */
const waitMsMax = 60_000;

/**
 * Begins a durable question, and returns its number.
 *
 * @throws {TypeError} unless it goes to one agent.
 */
export function askDurably(
  step: Step,
  targets: readonly AgentId[],
  question: AnyMessage,
  { timeoutMs, retryMs = agentRetryMs, answers = 1 }: AskOptions,
): number {
  const [to] = targets;
  const cannot = `Cannot ask ${question.type} durably`;
  if (to === undefined || targets.length > 1 || answers !== 1) {
    throw new TypeError(`${cannot} of ${targets.length} agents, expected one agent and one answer`);
  }
  if (!(retryMs > 0) || !((timeoutMs ?? 0) >= 0)) {
    throw new RangeError(`${cannot}: expected retryMs above 0, and timeoutMs from 0`);
  }
  const number = nextWorkNumber(step);
  const hasId = question.id !== undefined;
  const intent = {
    kind: "question",
    to,
    number,
    message: copyJson(hasId ? question : { ...question, id: number }),
    ...!hasId && !step.instance.isNumbered(question) && { addedId: true as const },
    retryMs: retryMs === Infinity ? null : retryMs,
    ...timeoutMs !== undefined && timeoutMs < Infinity && { endsAt: step.wallNow + timeoutMs },
  } as const;
  const work = beginWork(step, questionId(number), intent, { number });
  if (!step.holdsWork) sendQuestion(step, work);
  return number;
}

/**
 * The record for a handler that has thrown for a durable question of its own agent or shard; undefined if it served none.
 * A failure by mail would be lost, since the agent starts again. It would then ask again at once, and so for ever.
 */
export function ownFailure(step: Step, error: unknown): LedgerRecord | undefined {
  const { from, self, scope, asked } = step;
  if (from !== self) return undefined;
  const question = questionTo(step, scope?.caller?.number ?? asked ?? NaN);
  return question && delayAfter(step, question, messageOf(error));
}

function delayAfter(
  { wallNow, instance: { definition } }: Step,
  question: DurableQuestion,
  why: string,
): LedgerRecord {
  const { number, message: { type }, failures = 0, endsAt = Infinity } = question;
  const waitMs = ownValue(definition.onFailure, type) === undefined
    ? waitAfterThrowMs(failures)
    : 0;
  const at = Math.floor(Math.min(wallNow + waitMs, endsAt));
  return ["delayed", questionId(number), "failures", at, why.slice(0, errorLengthMax)];
}

/** Asks again; or gives up, if the time is over or {@linkcode ownFailure} has news for a handler. */
export function repeatQuestion(step: Step, question: DurableQuestion): unknown {
  const { definition, state } = step.instance;
  const { number, message: { type }, failures = 0, throws = 0, error = "" } = question;
  const id = questionId(number);
  if (question.result) return endByResult(step, question, question.result);
  if (ownValue(definition.asks, type) === undefined) {
    step.appendToLedger(
      postponement(step, [id, question], `asks and onAnswer do not have ${type}`),
    );
    return;
  }
  if (failures > throws && ownValue(definition.onFailure, type) !== undefined) {
    return takeDurableFailure(step, { asked: number, why: error });
  }
  if (question.endsAt === undefined || step.wallNow < question.endsAt) {
    if (isTaken(step, number)) return;
    if (mayRepeat(step, question.to, number)) {
      return sendQuestion(step, withinTimeout(step, question));
    }
    const leftMs = (question.endsAt ?? Infinity) - step.wallNow;
    return leftMs < waitMsMax ? step.armTimer(workTimer, Math.ceil(leftMs), id) : undefined;
  }
  step.note("ask.timeout", { type, id: question.number });
  closeQuestion(step, question);
  return ownValue(definition.onTimeout, type)?.call(
    definition.onTimeout,
    state,
    askedIn(step, question),
    step,
  );
}

/** An operator has acted on a question, so it is looked at as after a start. */
export function askAnew(step: Step, question: DurableQuestion): void {
  forgetTaken(step, question.number);
  step.instance.agenda?.tries.delete(question.number);
  step.armTimer(workTimer, 0, questionId(question.number));
}

/** Ends a question that an operator has resolved or cancelled. */
function endByResult(step: Step, question: DurableQuestion, result: KeptResult): unknown {
  const { definition, definition: { onAnswer, onFailure, onTimeout }, state } = step.instance;
  const body = askedIn(step, question);
  closeQuestion(step, question);
  if (!result.ok) {
    const handler = ownValue(onFailure, body.type) ?? ownValue(onTimeout, body.type);
    const { caller } = question.origin;
    if (handler === undefined && caller !== undefined && isWaiting(step, caller)) {
      failCaller(step, caller, "later", `its question ${body.type} was cancelled`);
    }
    return handler?.(state, body, step, result.error);
  }
  const answer = readAnswer(definition, question, result.value);
  if (!answer.ok) throw new TypeError(`Cannot end question ${body.type}: ${answer.why}`);
  return ownValue(onAnswer, body.type)?.call(onAnswer, state, [answer.value], step, body);
}

/** A question that began by a clock which was ahead gets its time from now on. */
function withinTimeout(step: Step, question: DurableQuestion): DurableQuestion {
  const { number, since, endsAt } = question;
  const now = Math.floor(step.wallNow);
  if (endsAt === undefined || since <= now) return question;
  const fields = { since: now, endsAt: now + endsAt - since };
  step.appendToLedger(["amended", questionId(number), fields]);
  return { ...question, ...fields };
}

function sendCopy(step: Step, question: DurableQuestion, report?: OpenReport): void {
  const { to, number, message, addedId, since } = question;
  const { shard, instance: { ledger } } = step;
  const lowest = agendaOf(step).lowestTo(to) ?? number;
  const session = question.session ?? ledger?.session;
  const more = {
    durable: true as const,
    ...session !== undefined && { session },
    ...shard !== undefined && { shard },
    ...addedId && { addedId },
  };
  // Other shards may have lower numbers of a session that has been divided.
  const acked = question.session === undefined ? lowest - 1 : 0;
  const tag = requestTag(number, since, acked, more);
  const copy = { ...message, [requestField]: tag };
  const sent = report === undefined ? copy : withReport(copy, report);
  // The receiver asks again, and a shorter question carries the report.
  if (report !== undefined && step.validateLength(to, sent) !== undefined) return;
  const { tracing } = step;
  const previous = tracing.enter(tracing.spans && traceOfWork(step, questionId(number)));
  step.sendChecked(to, sent);
  tracing.enter(previous);
}

/** Tells the receiver of a question which others are open. Of a session that has been divided, no shard knows that. */
function sendReport(step: Step, question: DurableQuestion, wanted: WantedReport): void {
  if (question.session !== undefined || question.isHeld) return;
  const { ledger } = step.instance;
  const [after, , countMax] = wanted;
  const prefix = prefixOf(questionQueue(question.to));
  const numbers = dataOf(step).rows.keys("queue", prefix + sortable(after + 1), countMax)
    .filter((key) => key.startsWith(prefix)).map((key) => parseQueueKey(key).order);
  sendCopy(step, question, reportFor(wanted, ledger?.last ?? 0, numbers));
}

/** See ../requests/receipts.ts. */
export function sendProbe(step: Step, feed: string): void {
  const number = nextProbe(step, feed);
  const work = number === undefined ? undefined : findWork(step, questionId(number));
  if (work?.kind === "question") sendCopy(step, work);
}

/** The receiver has taken a question, and will answer it later; or it wants a report. */
export function takeDurableReceipt(step: Step, receipt: AnyMessage): void {
  const number = Number(receipt.asked);
  const question = questionTo(step, number);
  const wanted = wantedBy(receipt);
  if (wanted !== undefined) return question && sendReport(step, question, wanted);
  if (!takeReceipt(step, receipt, question?.isHeld ? undefined : question)) return;
  forgetRepeat(step, step.from, number);
  step.disarmTimer(workTimer, questionId(number));
  step.instance.agenda?.tries.delete(number);
  // An earlier copy has failed.
  if (question?.error !== undefined) {
    step.appendToLedger(["amended", questionId(number), { error: null, failures: null, at: 0 }]);
  }
}

/** Asks, and sets the timer for the next time. */
function sendQuestion(step: Step, question: DurableQuestion): void {
  const { number, retryMs, endsAt = Infinity } = question;
  const agenda = agendaOf(step);
  const tries = agenda.tries.get(number) ?? 0;
  const isTimed = agenda.isTimed(number);
  if (isTimed) agenda.tries.set(number, tries + 1);
  if (tries === 0 || retryMs !== null) sendCopy(step, question);
  const waitMs = retryMs === null
    ? Infinity
    : Math.max(backoffMs({ retryMs }, tries), retryMsMinOf(question.message)) *
      (1 + jitter * step.random());
  if (!isTimed || (waitMs === Infinity && endsAt === Infinity)) return;
  const leftMs = Math.max(0, Math.ceil(endsAt - step.wallNow));
  step.armTimer(
    workTimer,
    Math.min(waitMs, leftMs, Math.max(waitMsMax, retryMs ?? 0)),
    questionId(number),
  );
}

/** A question as the handlers of its outcome get it. */
const askedIn = ({ instance }: Step, question: DurableQuestion): AnyMessage =>
  readQuestion(instance.definition, bodyOf(question));

function closeQuestion(step: Step, question: DurableQuestion): void {
  forgetTaken(step, question.number);
  forgetRepeat(step, question.to, question.number);
  completeWork(step, questionId(question.number), question);
}

/** The open question with this number that went to the sender of the message in hand. */
function questionTo(step: Step, number: number): DurableQuestion | undefined {
  const work = findWork(step, questionId(number));
  return work?.kind === "question" && work.to === step.from && !work.result ? work : undefined;
}

/** Handles an answer. Undefined if it is for no durable question; else what its handler has returned. */
export function takeDurableAnswer(
  step: Step,
  number: number,
  answer: AnyMessage,
): { readonly result: unknown } | undefined {
  const question = questionTo(step, number);
  const { definition: { asks, onAnswer }, state } = step.instance;
  if (question === undefined || asks?.[question.message.type] !== answer.type) return undefined;
  closeQuestion(step, question);
  const handler = ownValue(onAnswer, question.message.type);
  return { result: handler?.(state, [withoutTags(answer)], step, askedIn(step, question)) };
}

/** Handles a failure. Without a handler for it the question stays open, since a later try may get an answer. */
export function takeDurableFailure(step: Step, failure: Failure): unknown {
  const { asked, why } = failure;
  const question = questionTo(step, asked);
  if (question === undefined) return;
  const { definition, state } = step.instance;
  const { type } = question.message;
  step.note("ask.failed", { type, id: asked });
  const handler = failureHandlerOf(definition, type, failure);
  if (handler === undefined) {
    const { caller } = question.origin;
    if (endsQuestion(failure) && caller !== undefined && isWaiting(step, caller)) {
      closeQuestion(step, question);
      return passRefusal(step, failure);
    }
    // Each try makes the receiver start again. The failure of an earlier copy adds no wait.
    if (isDue(step, question)) step.appendToLedger(delayAfter(step, question, why));
    if (isTaken(step, asked)) step.armTimer(workTimer, 0, questionId(asked));
    return forgetTaken(step, asked);
  }
  closeQuestion(step, question);
  return handler(state, askedIn(step, question), step, why, causeOfFailure(failure));
}
