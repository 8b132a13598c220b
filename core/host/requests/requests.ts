// Requests and queries. A request runs its handler once: its identity and its answer go into the ledger, with the
// records of the same step, and a repetition gets that answer again. A query runs its handler each time, and may change
// nothing.
//
// A request is recorded even if its handler appends nothing:
//
//   1. "Take one" finds the stock empty, and is answered with no.
//   2. The stock is filled.
//   3. A late copy of the request arrives. Without a record it would now take one, though its caller has heard no.

import type { AnyMessage } from "../../contract/agent.ts";
import { copyJson, copyJsonAt } from "../../data/data.ts";
import { digestOf } from "../../data/digest.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { entityKeyOf } from "../../definitions/entities.ts";
import { assert } from "../../error.ts";
import { type Failure, failureOf, failureType } from "../../messages/failure.ts";
import {
  optionsOf,
  receiptType,
  type RequestTag,
  requestTagOf,
  withAnswerTag,
  withoutTags,
} from "../../contract/tags.ts";
import { reportIn } from "../../messages/open_report.ts";
import { askForReport, holdsBack, takeReport } from "./confirmation.ts";
import { format3Spellings } from "../legacy/format3_keys.ts";
import { findSession, isFinished, type Slot } from "../records/answer_table.ts";
import type { Caller } from "../records/ledger.ts";
import { type Handler, type Scope, type Step, volatilePart } from "../step.ts";
import { recordRequest, refusalOf, requestLimits } from "./retention.ts";
import { noteLateAnswer, sendDurableReceipt } from "./receipts.ts";
import { noteUnknownField, outgoing } from "../unknown_fields.ts";
import { findAnswer, isInHand, isWaiting } from "./waiting.ts";

/** How many further callers may wait for the answer under one idempotency key. The others get it when they ask again. */
const waitersMax = 16;

/** The handler of a type of message, which is guarded if the definition declares it as a request or a query. */
export function guarded(
  definition: Pick<AgentDefinition, "requests" | "queries">,
  type: string,
  handler: Handler,
): Handler {
  const { requests = {}, queries = {} } = definition;
  const isQuery = Object.hasOwn(queries, type);
  const declared = isQuery ? queries : requests;
  const answer = Object.hasOwn(declared, type) ? declared[type] : undefined;
  if (answer === undefined) return handler;
  return (state, received, context) => {
    const step = context as Step;
    const tag = requestTagOf(received as AnyMessage);
    const message = withoutTags(received as AnyMessage);
    const caller = callerOf(step, answer, message, tag, isQuery);
    const scope: Scope = step.scope = { caller, isQuery, tag, type };
    if (caller.slot === undefined) {
      const result = handler(state, message, step);
      if (!scope.isAnswered) sendReceipt(step, caller);
      return result;
    }
    if (!isNew(step, caller, caller.slot, tag)) {
      scope.repeated = message;
      return;
    }
    scope.answer = null;
    const result = handler(state, message, step);
    // The record of a request cannot be taken back.
    step.verify(result);
    recordRequest(step, caller.slot, tag, scope.answer);
    if (scope.answer === null) sendReceipt(step, caller);
    return result;
  };
}

function callerOf(
  step: Step,
  answer: string,
  message: AnyMessage,
  tag: RequestTag | undefined,
  isQuery: boolean,
): Caller {
  const caller: { -readonly [K in keyof Caller]: Caller[K] } = { agent: step.from, answer };
  const { id } = message;
  if (typeof id === "number") caller.id = id;
  if (tag !== undefined) caller.number = tag[0];
  const shard = optionsOf(tag)?.shard;
  if (shard !== undefined) caller.shard = shard;
  if (isQuery && step.scope?.listed !== undefined) caller.listed = step.scope.listed;
  const slot = isQuery ? undefined : slotOf(step, message, tag);
  if (slot !== undefined) caller.slot = slot;
  return caller;
}

/** Where a request is remembered; undefined if it has no identity, as after a plain `ctx.send`. */
function slotOf(step: Step, message: AnyMessage, tag: RequestTag | undefined): Slot | undefined {
  const { from } = step;
  const { keyedBy } = step.instance.definition;
  if (tag === undefined) {
    const isNumbered = Number.isSafeInteger(message.id) && keyedBy !== "id";
    return isNumbered ? ["sessions", `${from} by id`, Number(message.id)] : undefined;
  }
  const [number] = tag;
  const more = optionsOf(tag);
  if (more === undefined) return ["sessions", from, number];
  if (more.key !== undefined) {
    // A key belongs to its entity, so that it means the same with and without shards.
    const entity = keyedBy === undefined ? null : entityKeyOf(message[keyedBy]);
    const digest = digestOf(message);
    const slotFor = (key: string): Slot => ["keys", JSON.stringify([entity, key]), digest];
    const earlier = format3Spellings(more.key).map(slotFor);
    return earlier.find((slot) => findAnswer(step, slot) !== undefined) ?? slotFor(more.key);
  }
  if (more.durable) {
    return durableSlotOf(step, `${from} ${more.session ?? more.shard ?? ""}`, number);
  }
  return ["sessions", `${from} ${more.shard ?? ""} ${more.session ?? ""}`, number];
}

/**
 * A client gets no session that never ends. But while the grid changes, an agent counts as a client where it is not known
 * yet, or no longer. So a durable question stays in the table that has had it.
 */
function durableSlotOf(step: Step, name: string, number: number): Slot {
  const ofPeer: Slot = ["peers", name, number];
  const ofClient: Slot = ["sessions", `${name} `, number];
  const table = step.instance.ledger?.answers;
  const session = table && findSession(table, ofClient);
  if (session !== undefined && (session.answers.has(number) || isFinished(session, number))) {
    return ofClient;
  }
  return step.isClient(step.from) && !table?.peers.has(name) ? ofClient : ofPeer;
}

/** Answers a request that has taken effect before, whatever its schema says now. Returns whether it is one. */
export function answerRepetition(step: Step, received: AnyMessage): boolean {
  const tag = requestTagOf(received);
  const caller = callerOf(step, "", withoutTags(received), tag, false);
  return caller.slot !== undefined && answerAgain(step, caller, caller.slot, tag);
}

function answerAgain(step: Step, caller: Caller, slot: Slot, tag: RequestTag | undefined): boolean {
  const kept = findAnswer(step, slot);
  if (kept === undefined) return false;
  step.note("request.repeated");
  if (kept !== null) sendAnswer(step, caller, kept, true);
  else sendReceipt(step, caller);
  // A session lasts while its caller waits. Otherwise it would end with its generation, and the next copy be refused.
  const sessions = slot[0] === "sessions" ? step.instance.ledger?.answers.sessions : undefined;
  if (kept === null && sessions?.older.has(slot[1])) {
    step.appendToLedger(["served", ...slot, sessions.latest[1], 0, null]);
  }
  if (kept === null && (slot[0] === "keys" || mayHaveMoved(tag))) addWaiter(step, slot, caller);
  return true;
}

/** Whether the handler must run. Otherwise the caller gets the earlier answer, or a refusal, or has to wait. */
function isNew(step: Step, caller: Caller, slot: Slot, tag: RequestTag | undefined): boolean {
  const table = step.instance.ledger?.answers;
  const report = tag && reportIn(tag);
  if (report !== undefined) {
    takeReport(step, slot, report);
    return false;
  }
  // Most idempotency keys are new, and so take one read of the store.
  const isNewKey = slot[0] === "keys" && step.instance.data?.ledger.findKey(slot[1]) === undefined;
  if (!isNewKey && answerAgain(step, caller, slot, tag)) return false;
  const session = table && slot[0] !== "keys" ? findSession(table, slot) : undefined;
  if (session !== undefined && tag !== undefined) {
    askForReport(step, caller, slot, session);
    if (holdsBack(step, slot, session, tag)) return false;
  }
  const refusal = tag && refusalOf(step, table, slot, tag, isNewKey);
  if (refusal === undefined) {
    if (session === undefined) return true;
    const [, , number] = slot;
    assert(session.answers.get(number) === undefined, "a remembered request does not run again");
    assert(!tag || number > session.floor, "an acknowledged request does not run again");
    return true;
  }
  const [code, why] = refusal;
  step.note("request.refused", { from: caller.agent, code });
  step.sendUnchecked(caller.agent, failureTo(caller, why, { code }));
  return false;
}

/** Whether a durable question may come from another shard than its first copy did. */
function mayHaveMoved(tag: RequestTag | undefined): boolean {
  const more = optionsOf(tag);
  return more?.durable === true && more.session !== undefined;
}

/**
 * Answers a request or a query. Only the first answer to a request counts.
 *
 * @throws {TypeError} if the answer has another type than the definition declares.
 */
export function answerCaller(step: Step, caller: Caller, message: AnyMessage): void {
  if (message.type !== caller.answer) {
    throw new TypeError(`Cannot answer by ${message.type}, expected ${caller.answer}`);
  }
  if (!step.scope?.isLaterInPage) noteUnknownField(step, caller.agent, message);
  endRequest(step, caller, outgoing(step.instance.definition, message));
}

/** Gives such a request a failure for its answer. */
export function failCaller(
  step: Step,
  caller: Caller,
  code: string,
  why: string,
  detail?: Pick<Failure, "field" | "isLater" | "isFinal">,
): void {
  endRequest(step, caller, { ...failureOf(undefined, why), code, ...detail });
}

/** The agent has no handler for the refusal of its question, so the request that waits for that question gets it. */
export function passRefusal(step: Step, { code = "later", why, field, isFinal }: Failure): void {
  const caller = step.scope?.caller;
  if (caller === undefined || !isWaiting(step, caller)) return;
  failCaller(step, caller, code, why, {
    ...field !== undefined && { field },
    isLater: true,
    ...isFinal && { isFinal },
  });
}

function endRequest(step: Step, caller: Caller, message: AnyMessage): void {
  const { slot } = caller;
  const { scope } = step;
  if (slot === undefined) {
    if (caller.listed !== undefined) return keepForList(step, caller, message);
    const own = scope?.caller;
    if (scope && own && (own === caller || formatCaller(own) === formatCaller(caller))) {
      scope.isAnswered = true;
    }
    return sendAnswer(step, caller, message);
  }
  const isFirst = scope !== undefined && isInHand(step, slot);
  const kept = isFirst ? scope.answer : findAnswer(step, slot);
  if (kept) return step.note("request.answered_before");
  const answer = copyJson(message);
  if (isFirst) scope.answer = answer;
  else if (kept === null) step.appendToLedger(["answered", ...slot, answer]);
  sendAnswer(step, caller, answer);
  if (isFirst || slot[0] === "sessions") return;
  if (slot[0] === "peers") noteLateAnswer(step, caller);
  const waiters = slot[0] === "keys" ? waitersOf(step) : knownWaitersOf(step);
  for (const waiter of waiters?.get(waitedAs(slot)) ?? []) {
    if (slot[0] === "keys" || waiter.shard !== caller.shard) sendAnswer(step, waiter, answer);
  }
  waiters?.delete(waitedAs(slot));
}

/** A list reads the first answer when the entity's handler has returned. Nothing reads a later one. */
function keepForList(
  { scope, instance, checks }: Step,
  { listed, id }: Caller,
  message: AnyMessage,
): void {
  if (scope === undefined || scope.caller?.listed !== listed) return;
  const wantsId = id !== undefined && message.id === undefined && instance.isNumbered(message);
  const answer = wantsId ? { ...message, id } : message;
  if (checks) instance.requireOwn(answer);
  // A client must be able to parse the answer within its item, the items and the result.
  scope.listedAnswer ??= copyJsonAt(answer, 3) as AnyMessage;
}

/** Tells a caller if no link can carry its answer. Returns whether that is so. */
export function refuseLargeAnswer(
  step: Step,
  caller: Omit<Caller, "answer">,
  answer: AnyMessage,
  length?: number,
): boolean {
  const problem = step.validateLength(caller.agent, answer, length);
  if (problem === undefined) return false;
  const why = `the answer is ${problem}. Answer in pages`;
  step.note("answer.too_large", { type: answer.type, why });
  // Without `isLater`, a client would take a final failure for one without an effect.
  const failure = failureTo(caller, why, { code: "tooLarge", isLater: true, isFinal: true });
  step.sendUnchecked(caller.agent, failure);
  return true;
}

/** @param isOld Whether the answer was stored, perhaps under another schema. */
function sendAnswer(step: Step, caller: Caller, answer: AnyMessage, isOld = false): void {
  const { agent, number, shard, id } = caller;
  if (answer.type === failureType) {
    const detail = { ...answer, code: String(answer.code) };
    return step.sendUnchecked(agent, failureTo(caller, answer.why, detail));
  }
  // With a tag, an `id` belongs to the protocol, and is filled in only where the answer lacks it.
  const wantsId = id !== undefined &&
    (number === undefined || (answer.id === undefined && step.instance.isNumbered(answer)));
  const own = wantsId ? { ...answer, id } : answer;
  const tagged = number === undefined ? own : withAnswerTag(own, number, shard);
  const tally = { length: 0 };
  const copy = copyJsonAt(tagged, 0, tally) as AnyMessage;
  if (refuseLargeAnswer(step, caller, answer, tally.length)) return;
  if (step.checks && !isOld) step.instance.requireOwn(tagged);
  step.sendUnchecked(agent, copy, tally.length);
}

function sendReceipt(step: Step, caller: Caller): void {
  const { agent, number, slot } = caller;
  if (slot?.[0] === "peers") return sendDurableReceipt(step, caller);
  if (number === undefined || !step.isClient(agent)) return;
  step.sendUnchecked(agent, { type: receiptType, asked: number });
}

type Waiters = Map<string, Caller[]>;

const waitersField = "ovid.waiters";

/** Who has repeated a request whose answer is not there yet: by its idempotency key, or from another shard. */
function waitersOf(step: Step): Waiters {
  return volatilePart(step, waitersField, () => new Map());
}

function knownWaitersOf({ instance }: Step): Waiters | undefined {
  return fieldsOf(instance.state)[waitersField] as Waiters | undefined;
}

function waitedAs([table, name, number]: Slot): string {
  return table === "keys" ? name : `${name} ${number}`;
}

function addWaiter(step: Step, slot: Slot, caller: Caller): void {
  const waiters = waitersOf(step);
  const key = waitedAs(slot);
  // They ask again, and some requests are never answered.
  if (waiters.size >= requestLimits.answersById) waiters.clear();
  const isOther = ({ agent, number }: Caller) => agent !== caller.agent || number !== caller.number;
  waiters.set(key, [...(waiters.get(key) ?? []).filter(isOther).slice(1 - waitersMax), caller]);
}

/** The failure of a caller's request. */
export function failureTo(
  { number, shard, id }: { readonly [K in "number" | "shard" | "id"]?: number | undefined },
  error: unknown,
  more?: Pick<Failure, "code" | "field" | "isLater" | "isFinal">,
): AnyMessage {
  const failure = { ...failureOf(number ?? id, error), ...more };
  return number === undefined ? failure : withAnswerTag(failure, number, shard);
}

/** The text by which a later step can answer a caller. */
export function formatCaller(caller: Caller): string {
  return JSON.stringify(caller);
}

/** @throws {TypeError} unless {@linkcode formatCaller} has made the text. */
export function parseCaller(text: string): Caller {
  const caller = readCaller(text);
  if (caller !== undefined) return caller;
  throw new TypeError(`Cannot answer ${JSON.stringify(text)}, expected a value of ctx.request`);
}

/** Undefined for a value that {@linkcode formatCaller} cannot have made. */
export function readCaller(text: unknown): Caller | undefined {
  if (typeof text !== "string" || !text.startsWith('{"agent":"')) return undefined;
  try {
    const caller = readJson(text);
    const { answer, slot } = fieldsOf(caller);
    const isSlot = slot === undefined || (Array.isArray(slot) && typeof slot[1] === "string");
    return typeof answer === "string" && isSlot ? caller as Caller : undefined;
  } catch {
    return undefined;
  }
}
