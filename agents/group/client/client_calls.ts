// The calls of a vr_client on their way through the group. One request is under way at a time, and the operations that
// wait meanwhile share the next one. Its reply says how many of them were carried out; the others are sent again.

import { passTo } from "../../../core/host/handlers/context.ts";
import type { DeepReadonly, Json } from "../../../core/data/data.ts";
import { jsonLength, lengths, roughLength, validateSize } from "../../../core/data/lengths.ts";
import { bulkDelayMs } from "../../../core/messages/bulk.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { cancelInquiry, endInquiry } from "./client_inquiries.ts";
import {
  answerCall,
  type Caller,
  cancelled,
  type Client,
  type ClientContext,
  late,
  type Request,
  requestCallsMax,
  type WaitingCall,
} from "./client_state.ts";
import type { CallOutcome, Outcome } from "../protocol.ts";
import { primaryOfView } from "./view.ts";

/**
 * How long a client relies on its session. The group forgets the clients that were idle longest, when many others have
 * come. If a client learned that only from the answer to a command, it could not tell whether an earlier copy of the
 * command had been executed.
 */
const sessionMs = 60_000;

/** Sends the first calls, or opens the session that they need, unless a request is under way. */
export function proceed(state: Client, ctx: ClientContext): void {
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
    // The number distinguishes this request from those of earlier lives, whose replies may still be on their way.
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

/** The operations of the first calls, as far as they may share a request. */
function gather({ calls, window }: Client, { attrs }: ClientContext): DeepReadonly<Json>[] {
  const operations: DeepReadonly<Json>[] = [];
  let room = attrs.requestLength;
  for (const { command, urgent } of calls) {
    if (command.kind !== "apply" || urgent || operations.length === window) break;
    const length = jsonLength(command);
    // One that a link would drop must not take its neighbours with it.
    if (validateSize(command, room, length) !== undefined) break;
    room -= length;
    operations.push(command.operation);
  }
  return operations;
}

function sendRequest(state: Client, request: Request, ctx: ClientContext): void {
  const { group, through } = state;
  state.request = request;
  // Only an agent's records get more time. The user of a bare group sets `retryMs`.
  const { records } = fieldsOf(fieldsOf(request.command).operation);
  state.retryMs = ctx.attrs.retryMs + bulkDelayMs(roughLength(records));
  if (through !== undefined) {
    state.request = { ...state.request, forward: true };
    // The primary's own answer shows that it can be reached again.
    ctx.sendTo(primaryOfView(group), { type: "locate" });
  }
  if (state.calls[0]?.urgent === true) sendToAll(state, state.request, ctx);
  else passTo(ctx, through ?? primaryOfView(group), state.request);
  ctx.setTimer("retry", [state.retryMs, 1.5 * state.retryMs]);
}

function sendToAll({ group }: Client, request: Request, ctx: ClientContext): void {
  for (const agent of group.known) ctx.sendTo(agent, request);
}

/** The request has had no reply for a while. */
export function onRetry(state: Client, ctx: ClientContext): void {
  if (state.request === undefined) return;
  // Replicas refuse what is too large, but links and boxes drop the largest operations on their way.
  const why = validateSize(state.request.command, lengths.operation);
  if (why !== undefined) return finishRequest(state, [{ kind: "failed", certain: true, why }], ctx);
  // Section 4.1: a client that gets no answer asks all replicas.
  sendToAll(state, state.request, ctx);
  // If no answer comes to that either, this client alone may have lost its link to the primary.
  state.request = { ...state.request, forward: true };
  state.retryMs = Math.min(ctx.attrs.retryMsMax, Math.ceil(1.5 * state.retryMs));
  ctx.setTimer("retry", [state.retryMs, 1.5 * state.retryMs]);
}

/** Takes the reply to the request under way, and returns the outcomes of its first calls. */
export function takeOutcome(
  state: Client,
  outcome: DeepReadonly<Outcome>,
  ctx: ClientContext,
): CallOutcome[] {
  switch (outcome.kind) {
    case "opened":
      state.session = outcome.session;
      state.openedAt = ctx.now;
      return [];
    case "outlived":
      // The group knows a later life of this client than its disk does.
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

/** Ends the request under way with the outcomes of its first calls. The others were not carried out, and never will be. */
export function finishRequest(state: Client, outcomes: CallOutcome[], ctx: ClientContext): void {
  const calls = state.calls.splice(0, state.sent);
  const rest: WaitingCall[] = [];
  for (const [index, call] of calls.entries()) {
    const outcome = outcomes[index] ?? (call.givenUp === undefined ? undefined : cancelled);
    if (outcome === undefined) rest.push(call);
    else if (call.givenUp !== "late") end(state, call, outcome, ctx);
  }
  if (rest.length > 0) state.calls.unshift(...rest);
  // A group that takes few operations at a time is not sent all the others again and again.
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

/** Fails the calls of the request whose time is over. The request goes on while another of its calls has time left. */
export function onDeadline(state: Client, ctx: ClientContext): void {
  for (const call of state.calls.slice(0, state.sent)) {
    if (call.givenUp === "late") continue;
    if (ctx.now < call.until) return ctx.setTimer("deadline", call.until - ctx.now);
    call.givenUp = "late";
    end(state, call, late(false, ctx), ctx);
  }
  // While a session is being opened, the command itself was never sent.
  if (state.sent === 0) end(state, state.calls.shift(), late(true, ctx), ctx);
  // The deadline may be too short to ask others than the primary, so the next call begins with one of them.
  const { known } = state.group;
  const others = known.filter((agent) => agent !== primaryOfView(state.group));
  const at = state.through === undefined ? 0 : others.indexOf(state.through) + 1;
  state.through = others[at % others.length];
  finishRequest(state, [], ctx);
}

/** Drops a call, unless its command was sent: then it may be carried out, and the next one must not overtake it. */
export function cancel(state: Client, caller: Caller, ctx: ClientContext): void {
  const place = state.calls.findIndex(({ from, id }) => from === caller.from && id === caller.id);
  const call = state.calls[place];
  if (call === undefined) return cancelInquiry(state, caller, ctx);
  if (place < state.sent) return void (call.givenUp ??= "cancelled");
  state.calls.splice(place, 1);
  end(state, call, cancelled, ctx);
  if (place === 0) finishRequest(state, [], ctx);
}

function end(
  state: Client,
  call: WaitingCall | undefined,
  outcome: CallOutcome,
  ctx: ClientContext,
): void {
  if (call?.isInquiry === true) endInquiry(state, outcome, ctx);
  else if (call !== undefined) answerCall(call, outcome, ctx, state.version);
}
