// Inquiries are the calls `members` and `reconfigure`, for which a vr_client must first ask the
// replicas for their incarnations and the current epoch. They run one at a time.

import type { AgentId } from "../../../core/id.ts";
import {
  answerCall,
  type CallIdentity,
  cancelled,
  type GroupClientContext,
  type GroupClientState,
  late,
} from "./client_state.ts";
import type { CallOutcome } from "../protocol.ts";
import { primaryOfView } from "./view.ts";

/** Starts the inquiry at the head of the queue, if any, by sending `locate` to the replicas. */
export function inquire(state: GroupClientState, ctx: GroupClientContext): void {
  const call = state.inquiries[0]?.call;
  if (call === undefined) return;
  const { deadlineMs } = ctx.attrs;
  ctx.setTimer("inquiry", deadlineMs);
  state.inquiredAt = ctx.now;
  state.located.clear();
  // A missing answer does no harm to a `members` call, so that call has a shorter timeout for
  // replicas that are down.
  const isChange = call.kind === "reconfigure";
  state.locatedAt = ctx.now + Math.floor(deadlineMs / (isChange ? 2 : 10));
  locate(state, isChange ? call.replicas : [], ctx);
}

/** Stops collecting `locate` answers for the running inquiry, and cancels its timers. */
export function stopLocating(state: GroupClientState, ctx: GroupClientContext): void {
  state.inquiredAt = undefined;
  ctx.clearTimer("locate");
  ctx.clearTimer("inquiry");
}

/** Answers the running inquiry with `outcome`, and starts the next one. */
export function endInquiry(
  state: GroupClientState,
  outcome: CallOutcome,
  ctx: GroupClientContext,
): void {
  stopLocating(state, ctx);
  const inquiry = state.inquiries.shift();
  if (inquiry !== undefined) answerCall(inquiry, outcome, ctx);
  inquire(state, ctx);
}

/** Fails the running inquiry at its deadline, unless its command may have been sent. */
export function onInquiryDeadline(state: GroupClientState, ctx: GroupClientContext): void {
  const place = state.calls.findIndex(({ isInquiry }) => isInquiry);
  // The command is sent only from the head of the queue, where the timer `deadline` ends it.
  if (place === 0) return;
  if (place > 0) state.calls.splice(place, 1);
  endInquiry(state, late(true, ctx), ctx);
}

/** Cancels an inquiry that has not yet queued a command in `state.calls`. */
export function cancelInquiry(
  state: GroupClientState,
  caller: CallIdentity,
  ctx: GroupClientContext,
): void {
  const place = state.inquiries.findIndex(({ from, id }) =>
    from === caller.from && id === caller.id
  );
  if (place === 0) endInquiry(state, cancelled, ctx);
  else if (place > 0) {
    state.inquiries.splice(place, 1);
    answerCall(caller, cancelled, ctx);
  }
}

/**
 * Sends `locate` to `replicas`, the future members, to learn their incarnations, and to all other
 * known replicas to learn the epoch.
 */
export function locate(
  state: GroupClientState,
  replicas: readonly AgentId[],
  ctx: GroupClientContext,
): void {
  for (const agent of new Set([...replicas, ...state.group.known])) {
    ctx.sendTo(agent, { type: "locate" });
  }
  ctx.setTimer("locate", state.retryMs);
}

/** The outcome of a `members` call: the group as known to the replicas that have answered. */
export function membersOf({ group, located }: GroupClientState): CallOutcome {
  const present = Array.from(located, ([agent, incarnation]) => ({ agent, incarnation }));
  const primary = primaryOfView(group);
  return { kind: "members", epoch: group.epoch, primary, members: [...group.members], present };
}
