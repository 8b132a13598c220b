// How a vr_client changes its group: for a caller, or so that the group takes in the replica on its own box.

import type { AgentId } from "../../../core/id.ts";
import { isMajority } from "../../../core/grid/majority.ts";
import { proceed } from "./client_calls.ts";
import { endInquiry, locate, stopLocating } from "./client_inquiries.ts";
import { callsMax, type Client, type ClientContext, type InquiryCall } from "./client_state.ts";
import type { GroupMessage, Member } from "../protocol.ts";
import { primaryOfView } from "./view.ts";

/** Sends a reconfiguration, if the incarnations of all future replicas are known or can be presumed. */
export function reconfigure(
  state: Client,
  { replicas, epoch }: Extract<InquiryCall, { kind: "reconfigure" }>,
  ctx: ClientContext,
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
  state.calls.push({ ...inquiry, command, urgent: false, until, isInquiry: true });
  proceed(state, ctx);
}

/**
 * A replica that is down keeps the incarnation that the configuration names. But one that has lost its disk must not
 * keep it, so the client first gives it much time to answer.
 */
function presumedIncarnation(
  { group, locatedAt }: Client,
  agent: AgentId,
  { now }: ClientContext,
): number | undefined {
  if (now < locatedAt) return undefined;
  return group.members.find((member) => member.agent === agent)?.incarnation;
}

/** Whether the group must take in the replica on this box. One that was removed stays out. */
function isMissing(members: readonly Member[], incarnation: number, { attrs }: ClientContext) {
  const member = members.find(({ agent }) => agent === attrs.replica);
  return member === undefined ? attrs.joins : member.incarnation !== incarnation;
}

/**
 * If the replica on this box has lost its disk, or is new, asks for the same members and its present incarnation. The
 * group refuses that if its epoch is later than this client knows; then the client asks again. The first member leads
 * the new epoch, so it is the present primary, and the replica that has to fetch everything comes last.
 */
export function renew(state: Client, own: GroupMessage<"group">, ctx: ClientContext): void {
  const { incarnation } = own;
  state.isSettled = !isMissing(state.group.members, incarnation, ctx);
  // A replica that a change has added takes itself for a founder, and this client may know only the old members.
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
  // Boxes that still have the old grid file refuse to link to a new one. If it joined before a majority knew it, the loss
  // of a single box could leave no replica that reaches a majority.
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
