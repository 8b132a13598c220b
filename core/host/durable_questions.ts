// Durable questions: pending work that is asked until it is answered, also after a crash. All copies have the same
// identity, so a receiver that declares it as a request lets it take effect once.

import type { AnyMessage, AskOptions } from "../agent.ts";
import { retryMsDefault, waitsGrowBy } from "../ask.ts";
import { copyJson } from "../data/data.ts";
import { messageOf } from "../error.ts";
import type { Failure } from "../failure.ts";
import type { AgentId } from "../id.ts";
import { requestField, type RequestTag, withoutTags } from "../tags.ts";
import type { Intent, LedgerRecord, Work } from "./ledger.ts";
import { type Step, volatilePart } from "./step.ts";
import {
  beginWork,
  completeWork,
  errorLengthMax,
  findWork,
  nextWorkNumber,
  waitAfterThrowMs,
  workTimer,
} from "./work.ts";

export type DurableQuestion = Work<Extract<Intent, { kind: "question" }>>;

/** No timer is set for longer: the time of day may move meanwhile. */
const waitMsMax = 60_000;

const idOf = (number: number) => `question ${number}`;

/** For each receiver its open questions by their numbers, lowest first, each with its tries since the agent has started. */
function openTo(step: Pick<Step, "instance">, to: AgentId): Map<number, number> {
  const all = volatilePart(step, "ovid.open", () => new Map<AgentId, Map<number, number>>());
  return all.getOrInsertComputed(to, () => new Map());
}

/**
 * Begins a durable question, and returns its number.
 *
 * @throws {TypeError} unless it goes to one agent.
 */
export function askDurably(
  step: Step,
  targets: readonly AgentId[],
  question: AnyMessage,
  { timeoutMs, retryMs = retryMsDefault, answers = 1 }: AskOptions,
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
  const work = beginWork(step, idOf(number), intent, { number });
  resumeQuestion(step, work);
  sendQuestion(step, work);
  return number;
}

/** Counts a question as open. All of them must be, before any is sent: each acknowledges those below the lowest. */
export function resumeQuestion(step: Step, { to, number }: DurableQuestion): void {
  if (step.instance.agenda === undefined) openTo(step, to).set(number, 0);
}

function bodyOf({ message, addedId }: DurableQuestion): AnyMessage {
  if (!addedId) return message;
  const { id: _, ...body } = message;
  return body as AnyMessage;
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
  const waitMs = definition.onFailure?.[type] === undefined ? waitAfterThrowMs(failures) : 0;
  const at = Math.floor(Math.min(wallNow + waitMs, endsAt));
  return ["delayed", idOf(number), "failures", at, why.slice(0, errorLengthMax)];
}

/** Asks again; or gives up, if the time is over or {@linkcode ownFailure} has news for a handler. */
export function repeatQuestion(step: Step, question: DurableQuestion): unknown {
  const { definition, state } = step.instance;
  const { number, message: { type }, failures = 0, throws = 0, error = "" } = question;
  if (failures > throws && definition.onFailure?.[type] !== undefined) {
    return takeDurableFailure(step, { asked: number, why: error });
  }
  if (question.endsAt === undefined || step.wallNow < question.endsAt) {
    return sendQuestion(step, question);
  }
  step.note("ask.timeout", { type, id: question.number });
  closeQuestion(step, question);
  return definition.onTimeout?.[type]?.(state, bodyOf(question), step);
}

function sendQuestion(step: Step, question: DurableQuestion): void {
  const { to, number, message, addedId, retryMs, since, endsAt = Infinity } = question;
  const { shard, instance: { agenda } } = step;
  const open = agenda?.tries ?? openTo(step, to);
  const tries = open.get(number) ?? 0;
  const isTimed = agenda?.isTimed(number) ?? true;
  if (isTimed) open.set(number, tries + 1);
  if (tries === 0 || retryMs !== null) {
    const [lowest = number] = agenda === undefined ? open.keys() : [agenda.lowestTo(to)];
    const session = question.session ?? step.instance.ledger?.session;
    const more = {
      durable: true as const,
      ...session !== undefined && { session },
      ...shard !== undefined && { shard },
      ...addedId && { addedId },
    };
    // Other shards may have lower numbers of a session that has been divided.
    const acked = question.session === undefined ? lowest - 1 : 0;
    const tag: RequestTag = [number, Math.max(0, since), acked, more];
    step.sendChecked(to, { ...message, [requestField]: tag });
  }
  const growth = Math.min(2 ** tries, waitsGrowBy);
  const waitMs = retryMs === null ? Infinity : retryMs * growth * (1 + step.random() / 2);
  if (!isTimed || (waitMs === Infinity && endsAt === Infinity)) return;
  const leftMs = Math.max(0, Math.ceil(endsAt - step.wallNow));
  step.armTimer(
    workTimer,
    Math.min(waitMs, leftMs, Math.max(waitMsMax, retryMs ?? 0)),
    idOf(number),
  );
}

function closeQuestion(step: Step, question: DurableQuestion): void {
  if (step.instance.agenda === undefined) openTo(step, question.to).delete(question.number);
  completeWork(step, idOf(question.number), question);
}

/** The open question with this number that went to the sender of the message in hand. */
function questionTo(step: Step, number: number): DurableQuestion | undefined {
  const work = findWork(step, idOf(number));
  return work?.kind === "question" && work.to === step.from ? work : undefined;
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
  const handler = onAnswer?.[question.message.type];
  return { result: handler?.(state, [withoutTags(answer)], step, bodyOf(question)) };
}

/** Handles a failure. Without a handler for it the question stays open, since a later try may get an answer. */
export function takeDurableFailure(step: Step, { asked, why }: Failure): unknown {
  const question = questionTo(step, asked);
  if (question === undefined) return;
  const { definition, state } = step.instance;
  const { type } = question.message;
  step.note("ask.failed", { type, id: asked });
  const handler = definition.onFailure?.[type];
  if (handler === undefined) {
    // Each try makes the receiver start again. The failure of an earlier copy adds no wait.
    if (question.at <= step.wallNow) step.appendToLedger(delayAfter(step, question, why));
    return;
  }
  closeQuestion(step, question);
  return handler(state, bodyOf(question), step, why);
}
