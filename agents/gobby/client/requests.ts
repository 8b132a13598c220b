// Sends a client's requests to the master, one at a time. Each has a number, so that it is carried out once even if it
// is sent several times. What is asked for meanwhile shares the next request (gather.ts), and so keeps its order.
//
// The master may carry out only the first operations of a request, as when their results get long. Its answer says how
// many, and stays the same when the request is repeated. So the others can go into a later request.

import { diskFullText } from "../../../core/host/disk/free_space.ts";
import { isRefusedPut } from "../full_disk.ts";
import { assert } from "../../../core/error.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import type { AgentId } from "../../../core/id.ts";
import { lengths, validateSize } from "../../../core/data/lengths.ts";
import { isRead } from "../machine/machine.ts";
import { userEvents } from "../machine/recipe_keys.ts";
import type { GobbyResult } from "../machine/result.ts";
import type { ClientMessage } from "../protocol.ts";
import { type ClockReading, momentOf } from "../rules.ts";
import { type MoreResult, requestOperationsMax } from "../service_operation.ts";
import {
  acquired,
  answerAsk,
  type AskResult,
  done,
  failed,
  kindOf,
  lateWhy,
  overWhy,
  watchDeadline,
} from "./asks.ts";
import { gather } from "./gather.ts";
import { onHoldChecked } from "./holds.ts";
import { beginSession, endSession } from "./session.ts";
import {
  type Ask,
  type ClientStep,
  type MasterRequest,
  type PendingOperation,
  seek,
  type SentOperation,
} from "./state.ts";
import { endAcquire, endWait, wait } from "./waits.ts";

/** After this many unanswered tries the client looks for the master. */
const triesMax = 2;

/** Starts the next request, unless one is under way that something waits for. */
export function proceed(step: ClientStep): void {
  const { state, ctx } = step;
  const { request, asks } = state;
  if (request !== undefined) {
    if (request.request === 0 ? asks.length > 0 : request.calls.some(isAwaited)) return;
    endRequest(step);
  }
  const calls = asks.length === 0 ? [] : gather(step);
  if (calls.length === 0 && asks.length === 0) return rest(step);
  assert(calls.length === 0 || state.seat !== 0, "operations are sent only from a seat");
  assert(
    calls.length <= requestOperationsMax,
    "a request has no more operations than a master takes",
  );
  const number = calls.length === 0 ? 0 : ++state.requests;
  state.request = { request: number, calls, sentAt: momentOf(ctx) };
  transmit(step);
}

/** A client that waits for nothing has no deadline. */
function rest({ state, ctx }: ClientStep): void {
  if (state.lateAt === Infinity || state.waits.size > 0) return;
  state.lateAt = Infinity;
  ctx.clearTimer("deadline");
}

const isAwaited = ({ ask }: PendingOperation): boolean => ask !== undefined;

function endRequest({ state, ctx }: ClientStep): void {
  state.request = undefined;
  ctx.clearTimer("retry");
}

/** Sends the current request, or looks for the master if none is known. */
export function transmit(step: ClientStep): void {
  const { state, ctx } = step;
  const { request, master, name: client, seat } = state;
  if (request === undefined) return;
  const [operation, ...others] = request.calls.map((call) => call.operation);
  if (master === undefined) seek(step);
  else if (operation === undefined) ctx.sendTo(master, { type: "open", client });
  else {
    const message = {
      type: "request",
      client,
      seat,
      request: request.request,
      operation,
    } as const;
    ctx.sendTo(master, others.length === 0 ? message : { ...message, more: others });
  }
  const { retryMs, retryMsMax } = ctx.attrs;
  let ms = retryMs;
  for (let tries = state.tries; tries > 0 && ms < retryMsMax; tries--) ms = Math.ceil(1.5 * ms);
  ms = Math.min(ms, retryMsMax);
  ctx.setTimer("retry", [ms, 1.5 * ms]);
}

/**
 * Why no server accepts an operation, if it is too long. Servers say so too, but links drop the longest ones on their
 * way.
 */
export function validateLength(
  operation: SentOperation["operation"] | undefined,
): string | undefined {
  return operation && validateSize(operation, lengths.answer);
}

/** Retries the current request, which was not answered in time. */
export function retry(step: ClientStep): void {
  const { state } = step;
  const { request } = state;
  if (request === undefined) return;
  // Such an operation is alone in its request.
  const problem = validateLength(request.calls[0]?.operation);
  if (problem !== undefined) return failAll(step, request, failed(true, problem));
  state.tries++;
  // After the first timeout, perhaps only a message was lost. But if the master is gone, the other servers should know
  // that this client is looking for one.
  if (state.tries >= triesMax) state.master = undefined;
  else if (state.master !== undefined) seek(step);
  transmit(step);
}

export function onReply(
  step: ClientStep,
  { request: number, outcome }: ClientMessage<"reply">,
): void {
  const { state } = step;
  const { request } = state;
  if (number !== request?.request) return;
  state.tries = 0;
  endRequest(step);
  switch (outcome.kind) {
    case "opened":
      state.seat = outcome.seat;
      state.rememberedAt = momentOf(step.ctx);
      return;
    case "done":
      return takeResults(step, request, [outcome.result, ...outcome.more ?? []]);
    case "tooLong":
      return takeResults(step, request, [outcome]);
    case "refused":
      // No single operation is at fault: gather() has seen to that.
      return failAll(step, request, failed(true, outcome.why));
    case "stale":
      return failAll(step, request, failed(false, "a later request was carried out"));
    case "expired":
      return takeExpiry(step, request);
  }
}

/** The client table has dropped this client, because so many others have come since. */
function takeExpiry(step: ClientStep, request: MasterRequest): void {
  const { state } = step;
  state.seat = 0;
  const again: Ask[] = [];
  for (const call of request.calls) {
    const { ask, operation, session } = call;
    if (ask === undefined || !isRepeatable(ask)) continue;
    again.push({ ...ask, earlier: { operation, session } });
    call.ask = undefined;
  }
  state.asks.unshift(...again);
  failAll(step, request, failed(false, "the client was forgotten"));
}

/** Whether an operation may be carried out twice. A session that repeats an acquire gets the same token or ticket. */
function isRepeatable({ user, untilDone, operation }: Ask): boolean {
  return user === null || untilDone === true || kindOf(operation) === "acquire";
}

/** Takes the results of the first calls of a request, and queues the others again. */
function takeResults(
  step: ClientStep,
  { calls, sentAt }: MasterRequest,
  results: readonly DeepReadonly<MoreResult>[],
): void {
  const { state, ctx, rules } = step;
  if (calls[0] !== undefined && !isRead(calls[0].operation)) state.rememberedAt = momentOf(ctx);
  const left = calls.slice(rules.carriedOut(results.length));
  state.asks.unshift(...left.flatMap(({ ask }) => ask ?? []));
  // A master that takes few of the operations must not be sent all of them each time.
  const taken = left.length > 0 ? results.length : state.window;
  state.window = Math.min(2 * taken, requestOperationsMax);
  for (const [index, result] of results.entries()) {
    const call = calls[index];
    if (call?.ask !== undefined) takeResult(step, call.ask, call, sentAt, result);
  }
}

function takeResult(
  step: ClientStep,
  asked: Ask,
  sent: SentOperation,
  sentAt: ClockReading,
  result: DeepReadonly<MoreResult>,
): void {
  const { operation, session } = sent;
  if (result.kind === "tooLong") {
    const why = `it was done, but has ${result.length} characters`;
    return finishAsk(step, asked, sent, failed(false, why));
  }
  if (isRefusedPut(result)) return finishAsk(step, asked, sent, failed(true, diskFullText));
  if (operation.kind === "acquire") {
    const isWaiting = result.kind === "waiting";
    if (isWaiting && asked.user !== null) return wait(step, asked, operation, result.ticket);
    finishAsk(step, asked, sent, acquired(step, result));
    if (asked.user === null && !isWaiting) endWait(step, asked.id, acquired(step, result));
    return;
  }
  if (asked.user === null && operation.kind === "openSession" && result.kind === "session") {
    beginSession(step, { number: result.session, ttlMs: result.ttlMs, sentAt });
  }
  const { ctx, rules } = step;
  // The answer was true at some moment since the request was sent.
  const outcomeOf = (result: DeepReadonly<GobbyResult>): AskResult =>
    asked.saysAge
      ? { kind: "done", result, ageMs: rules.lastedMs(sentAt, ctx, ctx.attrs.clockDriftPpm) }
      : done(result);
  if (operation.kind === "events" && result.kind === "events") {
    const events = userEvents(operation.target, result.events);
    return finishAsk(step, asked, sent, outcomeOf({ ...result, events }));
  }
  finishAsk(step, asked, sent, outcomeOf(result));
  // The user gets the answer first, and then hears that the session is closed.
  if (result.kind !== "sessionEnded" || session === 0) return;
  endSession(step, "closed");
  failOf(step, session);
}

/** Fails what is late, and waits for the next deadline. */
export function onDeadline(step: ClientStep): void {
  const { state, ctx } = step;
  const { waits, request, asks, lateAt } = state;
  state.lateAt = Infinity;
  const sent = [...waits.values(), ...request?.calls ?? []];
  for (const { number, until } of [...sent.flatMap(({ ask }) => ask ?? []), ...asks]) {
    if (until > Math.max(lateAt, ctx.now)) watchDeadline(step, until);
    else giveUp(step, lateWhy, (asked) => asked.number === number);
  }
}

export function cancel(step: ClientStep, user: AgentId, id: number): void {
  // A call that was sent and cannot be withdrawn continues: dropping its answer would not undo it.
  const isMeant = (asked: Ask, sent?: SentOperation) =>
    asked.user === user && asked.id === id &&
    (sent === undefined || sent.operation.kind === "acquire");
  giveUp(step, "the request was cancelled", isMeant);
}

/** Fails the oldest ask that is meant. Its neighbours in a request go on. */
function giveUp(
  step: ClientStep,
  why: string,
  isMeant: (asked: Ask, sent?: SentOperation) => boolean,
): void {
  const { asks, waits, request } = step.state;
  for (const [ticket, { ask: asked }] of waits) {
    if (isMeant(asked)) return endWait(step, ticket, failed(false, why));
  }
  const call = request?.calls.find((each) => each.ask !== undefined && isMeant(each.ask, each));
  const place = call === undefined ? asks.findIndex((each) => isMeant(each, each.earlier)) : -1;
  const asked = call?.ask ?? asks[place];
  if (asked === undefined) return;
  const goesOn = asked.untilDone ? { ...asked, user: null, until: Infinity } : undefined;
  if (call !== undefined) call.ask = goesOn;
  else asks.splice(place, 1, ...goesOn ? [goesOn] : []);
  if (goesOn !== undefined) return answerAsk(step, asked, failed(false, why));
  const sent = call ?? asked.earlier;
  // What was never sent has not happened, and a read changes nothing.
  finishAsk(step, asked, sent, failed(sent === undefined || isRead(sent.operation), why));
}

/** Fails everything that depends on a session that is over. */
export function failOf(step: ClientStep, session: number): void {
  const { waits, request, asks } = step.state;
  const outcome = failed(false, overWhy);
  for (const [ticket, { acquire }] of [...waits]) {
    if (acquire.session === session) endWait(step, ticket, outcome);
  }
  for (const call of request?.calls ?? []) {
    if (call.session === session) failCall(step, call, outcome);
  }
  for (const asked of asks.filter(({ earlier }) => earlier?.session === session)) {
    asks.splice(asks.indexOf(asked), 1);
    finishAsk(step, asked, asked.earlier, outcome);
  }
}

function failAll(step: ClientStep, { request, calls }: MasterRequest, outcome: AskResult): void {
  for (const call of calls) failCall(step, call, outcome);
  // A refused seat fails what waits for it first, or the client would ask for ever.
  const first = request === 0 ? step.state.asks.shift() : undefined;
  if (first !== undefined) finishAsk(step, first, first.earlier, outcome);
}

function failCall(step: ClientStep, call: PendingOperation, outcome: AskResult): void {
  const { ask } = call;
  call.ask = undefined;
  if (ask !== undefined) finishAsk(step, ask, call, outcome);
}

/** Ends an ask that is in neither the queue nor the request any more. */
function finishAsk(
  step: ClientStep,
  asked: Ask,
  sent: SentOperation | undefined,
  outcome: AskResult,
): void {
  const { asks } = step.state;
  const operation = sent?.operation;
  answerAsk(step, asked, outcome);
  if (operation?.kind === "acquire") endAcquire(step, asked, operation, outcome);
  if (asked.user === null && kindOf(asked.operation) === "transaction" && !asked.untilDone) {
    onHoldChecked(step, asked.id, outcome);
  }
  if (asked.user !== null || kindOf(asked.operation) !== "openSession") return;
  // If no session can be opened, the first ask that needs one fails as well.
  if (outcome.kind === "done" && outcome.result.kind !== "refused") return;
  const place = asks.findIndex((each) => each.session);
  for (const needy of place < 0 ? [] : asks.splice(place, 1)) answerAsk(step, needy, outcome);
}
