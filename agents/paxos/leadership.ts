// What every handler of a member works with, and who leads: the latest ballot that the member knows.

import type { Context, DirectMessage } from "../../core/contract/agent.ts";
import type { AgentId } from "../../core/id.ts";
import { noteBeat } from "../group/leader/failure_detector.ts";
import { resetElectionTimer } from "../group/leader/election_timeout.ts";
import { dropRequests } from "../group/requests.ts";
import { applicationOf, type GroupStep, isOneOf, othersOf } from "../group/step.ts";
import { doublingsMax } from "../group/transfer.ts";
import { type Ballot, compareBallots, isSameBallot } from "./ballot.ts";
import type { PaxosAttrs, PaxosProtocol } from "./protocol.ts";
import type { PaxosRules } from "./rules.ts";
import type { Leader, PaxosConfiguration, PaxosRecord, PaxosState, Poll } from "./state.ts";
import type { SystemContext } from "../../core/host/system_agent.ts";

/** The timers of a member. */
export const paxosTimers = [
  "heartbeat",
  "patience",
  "resend",
  "fetch",
  "store",
  "round",
] as const;

export type PaxosTimer = typeof paxosTimers[number];

type OwnContext = SystemContext<
  Context<PaxosAttrs, PaxosProtocol, never, PaxosTimer, PaxosRecord, never>
>;

/** The context of a member's handlers. Structural, so that agents that do more than a member can pass theirs. */
export type PaxosContext = Pick<OwnContext, keyof OwnContext>;

/** One step of a member. */
export type PaxosStep = GroupStep<PaxosState, PaxosContext, PaxosRules>;

/** The configuration of the next slot to be executed. */
export function configurationOf(step: Pick<PaxosStep, "state">): PaxosConfiguration {
  return applicationOf(step).configuration;
}

/** This member's configuration, and the latest ballot that it knows there. */
export function stampOf(step: PaxosStep): { epoch: number; ballot: Ballot } {
  return { epoch: configurationOf(step).epoch, ballot: step.state.ballot };
}

/** Whether this member is an acceptor, and may lead. One that lost its disk has a new incarnation, and may not. */
export function isAcceptor(step: PaxosStep): boolean {
  return isOneOf(step, configurationOf(step).members);
}

export function agentsOf(step: PaxosStep): AgentId[] {
  return configurationOf(step).members.map(({ agent }) => agent);
}

/** Sends to all other members of the configuration. */
export function sendToOthers(step: PaxosStep, message: DirectMessage<PaxosProtocol>): void {
  for (const agent of othersOf(step)) step.ctx.sendTo(agent, message);
}

/** Whether this member leads: its ballot was adopted, and it has heard of no later one. */
export function isLeading({ state }: PaxosStep): boolean {
  return state.leader !== undefined && state.leader.scout === undefined;
}

/** A poll of all acceptors, before any has been asked. */
export function newPoll(step: PaxosStep): Poll {
  return {
    acceptors: agentsOf(step),
    asked: new Set(),
    answered: new Set(),
    askedAt: step.ctx.now,
  };
}

/**
 * Counts a repetition of a poll's question, if one is due. The wait doubles from the fifth on: questions or answers carry
 * whole batches, and their copies would fill a slow link. The first ones may only be waiting for a lease to end.
 */
export function takeRepeat({ ctx }: PaxosStep, poll: Poll): boolean {
  const { repeats = 0 } = poll;
  const waitMs = ctx.attrs.resendMs * 2 ** Math.min(Math.max(0, repeats - 3), doublingsMax);
  if (ctx.now < poll.askedAt + waitMs) return false;
  poll.askedAt = ctx.now;
  poll.repeats = repeats + 1;
  return true;
}

/** Whether a quorum has agreed. */
export function hasQuorum({ rules }: PaxosStep, poll: Poll): boolean {
  return poll.answered.size >= rules.quorum(rules.pollSize(poll));
}

/** The longest back-off of duelling leaders, as a multiple of `viewChangeMs`. */
const backOffMax = 64;

/** Takes note of a ballot. Section 2.2: it pre-empts the leader of an earlier one. */
export function hearBallot(step: PaxosStep, ballot: Ballot): void {
  const { state, ctx, rules } = step;
  const { leader } = state;
  if (compareBallots(ballot, state.ballot) > 0) state.ballot = ballot;
  if (leader === undefined || !rules.isPreempted(leader.ballot, ballot)) return;
  ctx.note("paxos.preempted", { round: leader.ballot.round, by: { ...ballot } });
  backOff(step);
  resign(step);
  resetElectionTimer(step);
}

/** Takes note that the leader of a ballot is alive. It leads if there is no later ballot. */
export function hearLeader(step: PaxosStep, ballot: Ballot): void {
  const { state, ctx } = step;
  noteBeat(step, ballot.round);
  hearBallot(step, ballot);
  if (!isSameBallot(ballot, state.ballot)) return;
  state.heardAt = ctx.now;
  state.followed = ballot;
}

/** The last decided slot, as a leader announces it in every message to acceptors. */
export function announce({ state, rules }: PaxosStep, leader: Leader): number {
  return rules.announcement(state.decided, leader.announced);
}

/** Section 3: duelling leaders wait longer and longer, until one of them has the time it needs. */
export function backOff({ state, ctx, rules }: PaxosStep): void {
  const { viewChangeMs } = ctx.attrs;
  state.backOffMs = rules.increasedBackOff(state.backOffMs, backOffMax * viewChangeMs);
}

/** Stops leading. The next leader may still decide what this one proposed. */
export function resign(step: PaxosStep): void {
  const { state, ctx } = step;
  state.leader = undefined;
  state.heard.clear();
  state.grants.clear();
  dropRequests(step);
  ctx.clearTimer("heartbeat");
}
