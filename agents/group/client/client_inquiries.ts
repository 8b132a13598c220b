// The calls for which a vr_client first asks the replicas who they are: `members` and `reconfigure`.

import type { AgentId } from "../../../core/id.ts";
import {
  answerCall,
  type Caller,
  cancelled,
  type Client,
  type ClientContext,
} from "./client_state.ts";
import type { CallOutcome } from "../protocol.ts";
import { primaryOfView } from "./view.ts";

/** Begins the first inquiry. */
export function inquire(state: Client, ctx: ClientContext): void {
  const call = state.inquiries[0]?.call;
  if (call === undefined) return;
  const { deadlineMs } = ctx.attrs;
  ctx.setTimer("inquiry", deadlineMs);
  state.inquiredAt = ctx.now;
  state.located.clear();
  // For the list of members a missing answer does no harm, so the client waits less long for replicas that are down.
  const isChange = call.kind === "reconfigure";
  state.locatedAt = ctx.now + Math.floor(deadlineMs / (isChange ? 2 : 10));
  locate(state, isChange ? call.replicas : [], ctx);
}

/** No more answers of replicas are needed for the first inquiry. */
export function stopLocating(state: Client, ctx: ClientContext): void {
  state.inquiredAt = undefined;
  ctx.clearTimer("locate");
  ctx.clearTimer("inquiry");
}

/** Ends the first inquiry, and begins the next. */
export function endInquiry(state: Client, outcome: CallOutcome, ctx: ClientContext): void {
  stopLocating(state, ctx);
  const inquiry = state.inquiries.shift();
  if (inquiry !== undefined) answerCall(inquiry, outcome, ctx);
  inquire(state, ctx);
}

/** Drops an inquiry whose command is not among the calls yet. */
export function cancelInquiry(state: Client, caller: Caller, ctx: ClientContext): void {
  const place = state.inquiries.findIndex(({ from, id }) =>
    from === caller.from && id === caller.id
  );
  if (place === 0) endInquiry(state, cancelled, ctx);
  else if (place > 0) {
    state.inquiries.splice(place, 1);
    answerCall(caller, cancelled, ctx);
  }
}

/** Asks the future replicas for their incarnations, and the others for the epoch. */
export function locate(state: Client, replicas: readonly AgentId[], ctx: ClientContext): void {
  for (const agent of new Set([...replicas, ...state.group.known])) {
    ctx.sendTo(agent, { type: "locate" });
  }
  ctx.setTimer("locate", state.retryMs);
}

/** The group, as far as the replicas that have answered know it. */
export function membersOf({ group, located }: Client): CallOutcome {
  const present = Array.from(located, ([agent, incarnation]) => ({ agent, incarnation }));
  const primary = primaryOfView(group);
  return { kind: "members", epoch: group.epoch, primary, members: [...group.members], present };
}
