// Questions: messages that are sent again until they are answered.
//
// An open question is plain data in the agent's volatile state, and it waits by ordinary timers. So every host, sandbox
// and simulator runs questions without knowing of them, and they end as everything volatile does: after a crash or a
// fault of the agent, or when it is reloaded or starts on another box, no question is open. `start` asks again what still
// matters. Late answers to forgotten questions match none, since each start draws the number of its first question.
//
// A question may arrive more than once, because an answer can be lost like a question. One whose schema has no `id`
// carries an identity (../contract/tags.ts), by which a receiver that declares it in `requests` acts once. One with an `id` is known
// by that. Questions that survive a crash are the host's: see ../host/work/durable_questions.ts.

import type { AnyMessage, AskOptions, Done } from "../contract/agent.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import { causeOfFailure, endsQuestion, type QuestionFailure } from "../messages/failure.ts";
import { isListing } from "../messages/inspection.ts";
import { retryMsMinOf } from "../messages/bulk.ts";
import type { AgentId } from "../id.ts";
import {
  answeredNumberOf,
  answerField,
  receiptType,
  requestField,
  withoutTags,
} from "../contract/tags.ts";
import {
  acknowledge,
  agentRetryMs,
  backoffMs,
  firstNumberMax,
  jitter,
  newSession,
  type RequestSession,
  requestTag,
} from "../messages/retry.ts";
import {
  fewQuestions,
  type LossDetector,
  newLossDetector,
  noteReply,
  takeDue,
  unwatch,
  watch,
} from "../messages/loss_detector.ts";
import { reportFor, wantedBy, withReport } from "../messages/open_report.ts";
import { anything } from "../schema/schema.ts";
import { bodyFor, dropFromMessage } from "../schema/fields/message.ts";
import { parseStored } from "../schema/fields/unknown.ts";
import type { TraceContext } from "../messages/trace_context.ts";
import { ownValue } from "../data/record.ts";
import { withDerived } from "../contract/own_parts.ts";
import { asAnswerTo, declaredQuestion, questionName } from "./calls.ts";

/** How many questions of an agent may be open. Further ones are not sent, and time out at once. */
export const questionsMax = 10_000;

/** A question that awaits answers. */
interface Question {
  readonly id: number;
  /** The question as it is sent. */
  readonly message: AnyMessage;
  /** Its receiver, if that is in `calls`. */
  readonly callee?: string;
  /** The receivers, without those that have failed if the agent gives up on them. */
  to: readonly AgentId[];
  /** Whom the agent was serving when it asked, and the number of their question, if it was one. */
  readonly from: AgentId;
  readonly asked: number | undefined;
  /** The entity and the request that it acted for, if any. */
  readonly scope?: Served;
  readonly enough: number;
  readonly answers: Map<AgentId, AnyMessage>;
  readonly retryMs: number;
  sent: number;
  /** The `traceparent` of the handler that asked; only with telemetry. */
  trace?: string;
}

/** The part of the scope of a handler that lasts until its question ends. */
interface Served {
  readonly key?: string | undefined;
  readonly caller?: unknown;
  readonly isQuery?: boolean | undefined;
  isVolatile?: true;
  isDetached?: boolean | undefined;
  isExcused?: true;
  questions?: Set<number>;
}

/** The scope of the handler that runs. */
interface Serving extends Served {
  readonly claims?: { readonly undoes: (() => void)[] };
  askedForEntity?: number[];
}

interface Questions extends RequestSession<Map<number, Question>> {
  /** Set by the first question with an identity, where the session begins for receivers. */
  name?: string;
  /** Detects lost questions. It is created once many questions are open at a time. */
  losses?: LossDetector;
}

/** The part of a context that questions need. */
interface AskingContext {
  readonly from: AgentId;
  readonly now: number;
  readonly wallNow: number;
  readonly shard: number | undefined;
  readonly tracing: TraceContext;
  asked: number | undefined;
  completed: string | number | undefined;
  scope: Serving | undefined;
  /** Lets the handler that runs serve another agent. */
  open(from: AgentId): void;
  random(): number;
  flowOf(to: AgentId, question: AnyMessage): string;
  sendPlain(agent: AgentId, message: AnyMessage): void;
  validateLength(agent: AgentId, message: AnyMessage): string | undefined;
  armTimer(timer: string, ms: number | readonly [number, number], key: string): void;
  disarmTimer(timer: string, key: string): void;
  takeDurableAnswer(number: number, answer: AnyMessage): { readonly result: unknown } | undefined;
  takeDurableFailure(failure: QuestionFailure): unknown;
  passRefusal(failure: QuestionFailure): void;
  takeDurableReceipt(receipt: AnyMessage): void;
  /** Whether a message names an entity of another shard. */
  isForOtherShard(message: AnyMessage): boolean;
  note(event: string, detail: { readonly type: string; readonly id: number }): void;
}

/** The timer that repeats questions. Its key is the number of a question, or the name of a flow. */
export const repeatTimer = "ask.again";
const timeout = "ask.timeout";
/** Where the volatile state has its questions. */
const field = "ovid.questions";

function questionsOf(state: object): Questions {
  return Reflect.get(state, field) as Questions;
}

/** Asks these agents. Returns the number of the question. */
export function ask(
  agent: {
    readonly state: object;
    readonly definition: AgentDefinition;
    isNumbered(question: AnyMessage, to?: string): boolean;
    hasOwnId(type: string): boolean;
  },
  ctx: AskingContext,
  to: readonly AgentId[],
  message: AnyMessage,
  { timeoutMs, retryMs = agentRetryMs, answers: enough = 1 }: AskOptions = {},
): number {
  const questions = questionsOf(agent.state);
  const { open } = questions;
  const callee = to.length === 1
    ? declaredQuestion(agent.definition, to[0], message.type)?.callee
    : undefined;
  const given =
    typeof message.id === "number" && callee === undefined && !agent.hasOwnId(message.type)
      ? message.id
      : undefined;
  if (given === undefined) questions.last ||= Math.floor(ctx.random() * firstNumberMax);
  const id = given ?? ++questions.last;
  const replaced = open.get(id);
  const wasWatched = questions.losses?.watched.has(id);
  ctx.scope?.claims?.undoes.push(() => {
    if (replaced === undefined) return void open.delete(id);
    open.set(id, replaced);
    if (wasWatched) ctx.armTimer(repeatTimer, replaced.retryMs, String(id));
  });
  if (replaced) close(questions, id, ctx);
  const isFull = open.size >= questionsMax;
  const isNumbered = given !== undefined ||
    (message.id === undefined && agent.isNumbered(message, callee));
  const body = isNumbered ? withId(message, id) : message;
  const { scope } = ctx;
  const question: Question = {
    id,
    // Only its tag tells the answer of a called agent from a message of the caller's own protocol.
    message: isNumbered && callee === undefined ? body : withIdentity(body, questions, ctx),
    ...callee !== undefined && { callee },
    to,
    enough,
    answers: new Map(),
    from: ctx.from,
    asked: ctx.asked,
    ...scope && { scope: { key: scope.key, caller: scope.caller, isQuery: scope.isQuery } },
    retryMs,
    sent: 0,
  };
  if (question.scope && scope?.isVolatile) question.scope.isVolatile = true;
  if (question.scope && scope?.isDetached) question.scope.isDetached = true;
  if (scope?.key !== undefined) (scope.askedForEntity ??= []).push(id);
  if (question.scope && scope?.caller !== undefined) {
    question.scope.questions = (scope.questions ??= new Set()).add(id);
  }
  const trace = ctx.tracing.toSave;
  if (trace !== undefined) question.trace = trace;
  open.set(id, question);
  if (isFull) ctx.armTimer(timeout, 0, String(id));
  else {
    if (timeoutMs !== undefined) ctx.armTimer(timeout, timeoutMs, String(id));
    send(questions, question, ctx);
  }
  return id;
}

/** The number comes first, as readers of a trace expect it. */
export function withId({ type, id: _, ...fields }: AnyMessage, id: number): AnyMessage {
  return { type, id, ...fields };
}

/** Tags the latest question. */
function withIdentity(message: AnyMessage, questions: Questions, ctx: AskingContext): AnyMessage {
  const id = questions.last;
  if (questions.name === undefined) [questions.name, questions.acked] = [id.toString(36), id - 1];
  const { shard } = ctx;
  const hasId = message.id !== undefined;
  const tag = requestTag(id, ctx.wallNow, acknowledge(questions, id), {
    session: questions.name,
    ...shard !== undefined && { shard },
    ...!hasId && { addedId: true },
  });
  return { ...hasId ? message : withId(message, id), [requestField]: tag };
}

/** Sends a question to all who have not answered it. Unless it is watched for a loss, it gets a retry timer. */
function send(questions: Questions, question: Question, ctx: AskingContext): void {
  const { id, to, answers, message } = question;
  for (const agent of to) if (!answers.has(agent)) ctx.sendPlain(agent, message);
  const tries = question.sent++;
  if (question.retryMs === Infinity || questions.losses?.watched.has(id)) return;
  const [only] = to;
  const waitMsMin = retryMsMinOf(message);
  if (only !== undefined && to.length === 1 && questions.open.size > fewQuestions) {
    const flow = ctx.flowOf(only, message);
    // The receiver of a plain question may ignore it for now, and rely on its repetition.
    const sent = {
      number: id,
      flow,
      retryMs: question.retryMs,
      tries,
      waitMsMin,
      repeatsAll: true,
    };
    if (watch(questions.losses ??= newLossDetector(repeatTimer), ctx, sent)) return;
  }
  const waitMs = Math.max(backoffMs(question, tries), waitMsMin);
  ctx.armTimer(repeatTimer, [waitMs, (1 + jitter) * waitMs], String(id));
}

function repeat(questions: Questions, ctx: AskingContext, key: string): void {
  const { open, losses } = questions;
  for (const id of losses?.flows.has(key) ? takeDue(losses, ctx, key) : [Number(key)]) {
    const question = open.get(id);
    if (question !== undefined) {
      note(repeatTimer, question, ctx);
      ctx.tracing.enter(question.trace);
      send(questions, question, ctx);
    } else if (losses) unwatch(losses, id);
  }
}

function close({ open, losses }: Questions, id: number, ctx: AskingContext): void {
  if (losses) unwatch(losses, id);
  open.get(id)?.scope?.questions?.delete(id);
  open.delete(id);
  ctx.disarmTimer(repeatTimer, String(id));
  ctx.disarmTimer(timeout, String(id));
}

/** Ends the open questions of an entity, and tells no handler. A step of detached work ends only detached ones. */
export function forgetQuestions(state: object, key: string, ctx: AskingContext): void {
  for (const [id, { scope }] of openQuestionsOf(state) ?? []) {
    const isOwn = scope?.key === key && (scope.isDetached || !ctx.scope?.isDetached);
    if (isOwn) close(questionsOf(state), id, ctx);
  }
}

/** Detaches the questions of earlier steps from the entity that this step deletes: see ../host/work/deletion.ts. */
export function detachQuestions(state: object, { key, claims, askedForEntity }: Serving): void {
  const own = new Set(askedForEntity);
  for (const [id, { scope }] of openQuestionsOf(state) ?? []) {
    if (scope === undefined || scope.key !== key || scope.isDetached || own.has(id)) continue;
    scope.isDetached = true;
    claims?.undoes.push(() => delete scope.isDetached);
  }
}

/** The open questions of an agent, by their numbers. */
export function openQuestionsOf(
  state: object,
): ReadonlyMap<number, Pick<Question, "message" | "callee" | "scope">> | undefined {
  return (Reflect.get(state, field) as Questions | undefined)?.open;
}

/** A question as the handlers of its outcome get it: read by its schema, unless a newer one refuses it. */
export function readQuestion(
  definition: AgentDefinition,
  to: string | undefined,
  sent: AnyMessage,
): AnyMessage {
  const question = withoutTags(sent);
  const { protocol } = declaredQuestion(definition, to, question.type) ?? definition;
  const schema = protocol[question.type] ?? anything;
  const body = bodyFor(schema, question) as AnyMessage;
  const verdict = parseStored(definition, schema, body, dropFromMessage);
  return verdict.ok && verdict.value !== question
    ? { ...verdict.value as object, type: question.type }
    : question;
}

/** Restores the context in which the agent asked: `from` is again the sender that it served then. */
function goOn({ id, from, asked, scope, trace }: Question, ctx: AskingContext): void {
  ctx.tracing.resume(trace);
  ctx.open(from);
  ctx.asked = asked;
  ctx.completed = id;
  ctx.scope = scope && { ...scope };
}

/**
 * The ordinary parts that let an agent ask: timers, their handlers, and handlers for the answers. A message that answers
 * no open question goes to the agent's own handler, or is ignored.
 */
export function askingParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { asks, init, on, onTimer, timers = [] } = definition;
  const { onAnswer = {}, onTimeout = {} } = definition;
  if (asks === undefined) return {};
  const takerWith =
    (handlers: typeof on) => (state: object, message: unknown, context: unknown) => {
      const ctx = context as AskingContext;
      const answer = message as AnyMessage;
      const id = answeredNumberOf(answer) ?? NaN;
      const { open, losses } = questionsOf(state);
      const question = open.get(id) ?? findByOwnId(questionsOf(state), answer);
      const declared = question?.to.includes(ctx.from)
        ? declaredQuestion(definition, question.callee, question.message.type)
        : undefined;
      const accepted = declared && asAnswerTo(declared, answer);
      if (question === undefined || declared === undefined || accepted === undefined) {
        const durable = ctx.takeDurableAnswer(id, answer);
        if (durable !== undefined) return durable.result as Done;
        const own = ownValue(handlers, answer.type);
        const body = withoutTags(answer);
        // It was sent to the shard that had asked, and not to the one that has its key now.
        const isAstray = own !== undefined && body !== answer && ctx.isForOtherShard(body);
        if (own !== undefined && !isAstray) return own(state, body, context);
        return ctx.note("ask.late", { type: answer.type, id: id || 0 });
      }
      const { answers, enough, message: asked } = question;
      answers.set(ctx.from, accepted);
      if (answers.size < enough) return;
      if (losses) noteReply(losses, ctx, question.id);
      close(questionsOf(state), question.id, ctx);
      goOn(question, ctx);
      return ownValue(onAnswer, declared.name)?.call(
        onAnswer,
        state,
        [...answers.values()],
        ctx,
        readQuestion(definition, question.callee, asked),
      );
    };
  const takeAnswer = takerWith(on);
  return {
    ...withDerived(definition, {
      onFailed: (state, failure, ctx) => takeNews(definition, state, failure, ctx as AskingContext),
      onAnswered: takerWith({}),
    }),
    init: (attrs, self) => Object.assign(init(attrs, self), { [field]: newSession(new Map()) }),
    on: { ...on, ...Object.fromEntries(Object.values(asks).map((type) => [type, takeAnswer])) },
    timers: [...new Set([...timers, repeatTimer, timeout])],
    onTimer: {
      ...onTimer,
      [repeatTimer]: (state, ctx, key = "") =>
        repeat(questionsOf(state), ctx as AskingContext, key),
      [timeout](state, context, key) {
        const { open } = questionsOf(state);
        const question = open.get(Number(key));
        if (question === undefined) return;
        const ctx = context as AskingContext;
        const { message, callee } = question;
        close(questionsOf(state), question.id, ctx);
        note(timeout, question, ctx);
        goOn(question, ctx);
        return ownValue(onTimeout, questionName(definition, callee, message.type))?.call(
          onTimeout,
          state,
          readQuestion(definition, callee, message),
          ctx,
        );
      },
    },
  };
}

/** The name of the handlers of the plain question with this number; undefined unless it is open. */
export function nameOfOpenQuestion(
  definition: AgentDefinition,
  state: object,
  number: number,
): string | undefined {
  const question = questionsOf(state).open.get(number);
  return question && questionName(definition, question.callee, question.message.type);
}

/** A receiver that declares no request answers by the `id` of the question, also if that is not its number. */
function findByOwnId({ open, name }: Questions, answer: AnyMessage): Question | undefined {
  if (name === undefined || answer.id === undefined || answerField in answer) return undefined;
  return open.values().find(({ message }) => message.id === answer.id);
}

/** A plain question gets a receipt only if its receiver wants a report. */
function takeReceipt({ open, last }: Questions, receipt: AnyMessage, ctx: AskingContext): void {
  const question = open.get(Number(receipt.asked));
  const wanted = wantedBy(receipt);
  if (wanted === undefined || !question?.to.includes(ctx.from)) {
    return ctx.takeDurableReceipt(receipt);
  }
  const copy = withReport(question.message, reportFor(wanted, last, open.keys()));
  if (ctx.validateLength(ctx.from, copy) === undefined) ctx.sendPlain(ctx.from, copy);
}

/** Takes a receipt or a failure. An agent without a handler for the failure relies on an answer, and a later try may get one. */
function takeNews(
  definition: AgentDefinition,
  state: object,
  news: AnyMessage,
  ctx: AskingContext,
): Done {
  if (news.type === receiptType) return takeReceipt(questionsOf(state), news, ctx);
  const failure = news as AnyMessage & QuestionFailure;
  const { asked, why } = failure;
  const { open, losses } = questionsOf(state);
  const question = open.get(asked);
  if (question === undefined) return ctx.takeDurableFailure(failure) as Done;
  if (!question.to.includes(ctx.from) || question.answers.has(ctx.from)) return;
  const { message, callee } = question;
  note("ask.failed", question, ctx);
  if (losses) noteReply(losses, ctx, asked);
  const handler = failureHandlerOf(
    definition,
    questionName(definition, callee, message.type),
    failure,
  );
  if (handler === undefined && !endsQuestion(failure)) return;
  question.to = question.to.filter((agent) => agent !== ctx.from);
  if (question.to.length >= question.enough) return;
  close(questionsOf(state), asked, ctx);
  goOn(question, ctx);
  if (handler === undefined) return ctx.passRefusal(failure);
  return handler(
    state,
    readQuestion(definition, callee, message),
    ctx,
    why,
    causeOfFailure(failure),
  );
}

/** Without `onFailure`, a failure that no repetition changes ends a question as a timeout does. */
export function failureHandlerOf(
  { onFailure, onTimeout }: AgentDefinition,
  name: string,
  failure: QuestionFailure,
): NonNullable<AgentDefinition["onFailure"]>[string] | undefined {
  // An invalid request waits for a deploy, since its sender cannot go on without its effect. A list has none.
  const isFinal = endsQuestion(failure) || (failure.code === "invalid" && isListing(name));
  return ownValue(onFailure, name) ?? (isFinal ? ownValue(onTimeout, name) : undefined);
}

function note(event: string, { id, message: { type } }: Question, ctx: AskingContext): void {
  ctx.note(event, { type, id });
}
