// How a vr_client sends calls to its group. One request is in flight at a time, and the operations
// that queue up meanwhile are batched into the next request. The reply says how many of them were
// executed; the rest are sent again.

import type { DeepReadonly, Json } from "../../../core/data/data.ts";
import { jsonLength, lengths, roughLength, validateSize } from "../../../core/data/lengths.ts";
import { bulkDelayMs } from "../../../core/messages/bulk.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { cancelInquiry, endInquiry } from "./client_inquiries.ts";
import {
  answerCall,
  type CallIdentity,
  cancelled,
  type GroupClientContext,
  type GroupClientState,
  type GroupRequest,
  late,
  requestCallsMax,
  type WaitingCall,
} from "./client_state.ts";
import type { CallOutcome, CommandOutcome } from "../protocol.ts";
import { primaryOfView } from "./view.ts";

/**
 * How long a client uses its session before it confirms or replaces it with another `open`. When
 * the client table is full, the group evicts the sessions that were idle longest. A client that
 * learned of its eviction only from the reply to a command could not tell whether an earlier copy
 * of the command had been executed.
 */
const sessionMs = 60_000;

/**
 * Sends the calls at the head of the queue, or first opens a session for them. Does nothing while a
 * request is in flight.
 */
export function proceed(state: GroupClientState, ctx: GroupClientContext): void {
  if (state.request !== undefined) return;
  while (state.calls[0] !== undefined && ctx.now >= state.calls[0].until) {
    end(state, state.calls.shift(), late(true, ctx), ctx);
  }
  const [first] = state.calls;
  if (first === undefined) return;
  ctx.setTimer("deadline", first.until - ctx.now);
  const { session, durable: { incarnation } } = state;
  const client = ctx.self;
  if (session === 0 || ctx.now >= state.openedAt + sessionMs) {
    // The incarnation serves as the request number, so that a late reply to an `open` from before a
    // restart cannot match this request.
    const command = { kind: "open" } as const;
    const opening = { type: "request", client, session: 0, request: incarnation, command } as const;
    return sendRequest(state, opening, ctx);
  }
  const { command } = first;
  const request = { type: "request", client, session, request: ++state.requests, command } as const;
  const more = state.calls.length > 1 ? gather(state, ctx).slice(1) : [];
  state.sent = 1 + more.length;
  sendRequest(state, more.length === 0 ? request : { ...request, more }, ctx);
}

/**
 * The operations of as many calls from the head of the queue as can be batched into one request.
 */
function gather(
  { calls, window }: GroupClientState,
  { attrs }: GroupClientContext,
): DeepReadonly<Json>[] {
  const operations: DeepReadonly<Json>[] = [];
  let lengthLeft = attrs.requestLength;
  for (const { command, urgent } of calls) {
    if (command.kind !== "apply" || urgent || operations.length === window) break;
    const length = jsonLength(command);
    // Keep an oversized operation out of the batch: a link might drop the whole request for it.
    if (validateSize(command, lengthLeft, length) !== undefined) break;
    lengthLeft -= length;
    operations.push(command.operation);
  }
  return operations;
}

function sendRequest(
  state: GroupClientState,
  request: GroupRequest,
  ctx: GroupClientContext,
): void {
  const { group, through } = state;
  state.request = request;
  // Allow more time before a retry if the operation carries large records of a replicated agent.
  // Users of a plain state machine set `retryMs` to suit their operations.
  const { records } = fieldsOf(fieldsOf(request.command).operation);
  state.retryMs = ctx.attrs.retryMs + bulkDelayMs(roughLength(records));
  if (through !== undefined) {
    state.request = { ...state.request, forward: true };
    // Probe the primary too. If it answers, the client stops relaying through another replica.
    ctx.sendTo(primaryOfView(group), { type: "locate" });
  }
  if (state.calls[0]?.urgent === true) sendToAll(state, state.request, ctx);
  else ctx.system.passTo(through ?? primaryOfView(group), state.request);
  ctx.setTimer("retry", [state.retryMs, 1.5 * state.retryMs]);
}

function sendToAll(
  { group }: GroupClientState,
  request: GroupRequest,
  ctx: GroupClientContext,
): void {
  for (const agent of group.known) ctx.sendTo(agent, request);
}

/**
 * Handles the retry timer: resends the request in flight to all replicas, with exponential backoff.
 */
export function onRetry(state: GroupClientState, ctx: GroupClientContext): void {
  if (state.request === undefined) return;
  // Fail an oversized command here. Replicas would refuse it, but links and boxes drop the largest
  // messages, so the refusal might never come.
  const why = validateSize(state.request.command, lengths.operation);
  if (why !== undefined) return finishRequest(state, [{ kind: "failed", certain: true, why }], ctx);
  // Section 4.1: a client that gets no answer asks all replicas.
  sendToAll(state, state.request, ctx);
  // Later retries ask the replicas to forward the request, in case only this client's link to the
  // primary is broken.
  state.request = { ...state.request, forward: true };
  state.retryMs = Math.min(ctx.attrs.retryMsMax, Math.ceil(1.5 * state.retryMs));
  ctx.setTimer("retry", [state.retryMs, 1.5 * state.retryMs]);
}

/**
 * Processes the reply to the request in flight. Returns outcomes for a prefix of the request's
 * calls, and none for a request that opens a session.
 */
export function takeOutcome(
  state: GroupClientState,
  outcome: DeepReadonly<CommandOutcome>,
  ctx: GroupClientContext,
): CallOutcome[] {
  switch (outcome.kind) {
    case "opened":
      state.session = outcome.session;
      state.openedAt = ctx.now;
      return [];
    case "outlived":
      // The group knows a later incarnation of this client than the disk does, so skip past it.
      ctx.append({ incarnation: outcome.incarnation + 1 });
      return [];
    case "expired": {
      state.session = 0;
      const why = "the session was forgotten by the group";
      return Array(state.sent).fill({ kind: "failed", certain: false, why });
    }
    case "refused":
      return [{ kind: "failed", certain: true, why: outcome.why }];
    case "applied":
      return [{ kind: "applied", result: outcome.result }];
    case "appliedAll":
      return outcome.results.map((result) => ({ kind: "applied", result }));
    case "epoch":
      return [{ kind: "epoch", epoch: outcome.epoch }];
  }
}

/**
 * Ends the request in flight, and answers its first calls with `outcomes`. After a reply, this
 * request will never execute the remaining calls, so they return to the queue unless they were
 * cancelled or have timed out.
 */
export function finishRequest(
  state: GroupClientState,
  outcomes: CallOutcome[],
  ctx: GroupClientContext,
): void {
  const calls = state.calls.splice(0, state.sent);
  const rest: WaitingCall[] = [];
  for (const [index, call] of calls.entries()) {
    const outcome = outcomes[index] ?? (call.givenUp === undefined ? undefined : cancelled);
    if (outcome === undefined) rest.push(call);
    else if (call.givenUp !== "late") end(state, call, outcome, ctx);
  }
  if (rest.length > 0) state.calls.unshift(...rest);
  // Adapt the batch size, so that a group that executes few operations per request is not sent the
  // rest again and again.
  if (outcomes.length < calls.length) {
    state.window = Math.max(2 * outcomes.length, Math.ceil(state.window / 2));
  } else if (calls.length > 1) state.window *= 2;
  state.window = Math.min(state.window, requestCallsMax);
  state.request = undefined;
  state.sent = 0;
  ctx.clearTimer("retry");
  ctx.clearTimer("deadline");
  proceed(state, ctx);
}

/**
 * Fails the sent calls whose deadline has passed. The request stays in flight while any of its
 * calls has time left.
 */
export function onDeadline(state: GroupClientState, ctx: GroupClientContext): void {
  for (const call of state.calls.slice(0, state.sent)) {
    if (call.givenUp === "late") continue;
    if (ctx.now < call.until) return ctx.setTimer("deadline", call.until - ctx.now);
    call.givenUp = "late";
    end(state, call, late(false, ctx), ctx);
  }
  // The request was still opening a session, so the first call was never sent and certainly failed.
  if (state.sent === 0) end(state, state.calls.shift(), late(true, ctx), ctx);
  // A short deadline can pass before any retry reaches the other replicas. So relay the next
  // request through one of them, in rotation, in case the primary is unreachable.
  const { known } = state.group;
  const others = known.filter((agent) => agent !== primaryOfView(state.group));
  const at = state.through === undefined ? 0 : others.indexOf(state.through) + 1;
  state.through = others[at % others.length];
  finishRequest(state, [], ctx);
}

/**
 * Cancels a call. A call that was already sent is only marked: it may still be executed, and the
 * next call must not overtake it.
 */
export function cancel(
  state: GroupClientState,
  caller: CallIdentity,
  ctx: GroupClientContext,
): void {
  const place = state.calls.findIndex(({ from, id }) => from === caller.from && id === caller.id);
  const call = state.calls[place];
  if (call === undefined) return cancelInquiry(state, caller, ctx);
  if (place < state.sent) return void (call.givenUp ??= "cancelled");
  state.calls.splice(place, 1);
  end(state, call, cancelled, ctx);
  if (place === 0) finishRequest(state, [], ctx);
}

function end(
  state: GroupClientState,
  call: WaitingCall | undefined,
  outcome: CallOutcome,
  ctx: GroupClientContext,
): void {
  if (call?.isInquiry === true) endInquiry(state, outcome, ctx);
  else if (call !== undefined) answerCall(call, outcome, ctx, state.version);
}
