// How a vr_client reconfigures its group: at a caller's request, or to admit the replica on its own
// box when that replica is new or has lost its disk.

import type { AgentId } from "../../../core/id.ts";
import { isMajority } from "../../../core/grid/majority.ts";
import { proceed } from "./client_calls.ts";
import { endInquiry, locate, stopLocating } from "./client_inquiries.ts";
import {
  callsMax,
  type GroupClientContext,
  type GroupClientState,
  type InquiryCall,
} from "./client_state.ts";
import type { GroupMessage, Member } from "../protocol.ts";
import { primaryOfView } from "./view.ts";

/**
 * Sends a reconfiguration, if the incarnations of all future replicas are known or can be presumed.
 */
export function reconfigure(
  state: GroupClientState,
  { replicas, epoch }: Extract<InquiryCall, { kind: "reconfigure" }>,
  ctx: GroupClientContext,
): void {
  if (epoch !== undefined && state.group.epoch > epoch) {
    const why = `the epoch is ${state.group.epoch}, and the reconfiguration is for epoch ${epoch}`;
    return endInquiry(state, { kind: "failed", certain: true, why }, ctx);
  }
  const members: Member[] = [];
  for (const agent of replicas) {
    const incarnation = state.located.get(agent) ?? presumedIncarnation(state, agent, ctx);
    if (incarnation === undefined) return locate(state, replicas, ctx);
    members.push({ agent, incarnation });
  }
  const [inquiry] = state.inquiries;
  if (inquiry === undefined || state.inquiredAt === undefined) return;
  const until = state.inquiredAt + ctx.attrs.deadlineMs;
  stopLocating(state, ctx);
  const command = {
    kind: "reconfigure",
    epoch: epoch ?? state.group.epoch,
    replicas: members,
  } as const;
  // The timer `deadline` watches only the head of the queue, and calls that came during the inquiry
  // are ahead of this one with later deadlines.
  if (state.calls.some((call) => call.until > until)) {
    ctx.setTimer("inquiry", Math.max(0, until - ctx.now));
  }
  state.calls.push({ ...inquiry, command, urgent: false, until, isInquiry: true });
  proceed(state, ctx);
}

/**
 * The incarnation to assume for a replica that does not answer: the one in the current
 * configuration. That would be wrong for a replica that has lost its disk, so the result is
 * undefined until `locatedAt`, which gives the replica ample time to answer.
 */
function presumedIncarnation(
  { group, locatedAt }: GroupClientState,
  agent: AgentId,
  { now }: GroupClientContext,
): number | undefined {
  if (now < locatedAt) return undefined;
  return group.members.find((member) => member.agent === agent)?.incarnation;
}

/**
 * Whether the replica on this box must be admitted: `members` lists it with another incarnation, or
 * does not list it and `joins` is set. Without `joins`, a removed replica stays out.
 */
function isMissing(members: readonly Member[], incarnation: number, { attrs }: GroupClientContext) {
  const member = members.find(({ agent }) => agent === attrs.replica);
  return member === undefined ? attrs.joins : member.incarnation !== incarnation;
}

/**
 * If the replica on this box is new or has lost its disk, requests a reconfiguration that keeps the
 * other members and lists this replica's current incarnation. If the client's epoch is out of date,
 * the group refuses and the client retries. The first member leads the new epoch, so the current
 * primary is listed first, and the replica that must fetch everything last.
 */
export function renew(
  state: GroupClientState,
  own: GroupMessage<"group">,
  ctx: GroupClientContext,
): void {
  const { incarnation } = own;
  state.isSettled = !isMissing(state.group.members, incarnation, ctx);
  // Keep polling if a grid change may have added this replica. Such a replica believes that the
  // grid's replicas are the founders, and this client may still know only the old members.
  const mayBeAdded = isMissing(own.replicas, incarnation, ctx) &&
    state.group.members.some(({ agent }) => !ctx.attrs.replicas.includes(agent));
  if (state.isSettled && !mayBeAdded) ctx.clearTimer("renew");
  if (state.isSettled) return;
  const { attrs: { replica, deadlineMs }, self, now } = ctx;
  if (replica === undefined) return;
  const isAsked = state.calls.some(({ from }) => from === self);
  if (isAsked || state.calls.length >= callsMax) return;
  const { epoch, members } = state.group;
  const primary = primaryOfView(state.group);
  const others = members.filter(({ agent }) => agent !== replica);
  // A new replica joins only after a majority of the members has answered this client, because
  // boxes that still have the old grid file refuse links to a new box. If it joined earlier, the
  // loss of a single box could leave no replica that reaches a majority.
  const isNew = others.length === members.length;
  const reached = others.filter(({ agent }) => state.reached.has(agent));
  if (isNew && !isMajority(reached.length, others.length)) return;
  const replicas = [
    ...others.filter(({ agent }) => agent === primary),
    ...others.filter(({ agent }) => agent !== primary),
    { agent: replica, incarnation },
  ];
  const command = { kind: "reconfigure", epoch, replicas } as const;
  const until = now + deadlineMs;
  state.calls.push({ from: self, id: 0, command, urgent: true, until, isInquiry: false });
  proceed(state, ctx);
}

/**
 * Checks the replica on this box again if the group turns out to have taken in another incarnation of
 * it. That happens when a box gets its disk back after it has run on an empty one: the replica then
 * starts in an old epoch, of which it is a member.
 *
 * @param before The members as the client knew them until now.
 */
export function renewIfReplaced(
  state: GroupClientState,
  before: readonly Member[],
  ctx: GroupClientContext,
): void {
  const ownIn = (members: readonly Member[]) =>
    members.find(({ agent }) => agent === ctx.attrs.replica)?.incarnation;
  const former = ownIn(before);
  const present = ownIn(state.group.members);
  if (!state.isSettled || former === undefined || present === undefined || former === present) {
    return;
  }
  state.isSettled = false;
  ctx.setTimer("renew", 0);
}
