// The election timeout (the timer `patience`) and pre-votes. A replica that has not heard from
// the leader for too long first asks the others whether they have timed out too. Neither the VR
// paper nor the Paxos paper has this step: there, a replica that hears nothing starts an election.
//
// That is enough while links fail only together with their replicas. Suppose that a single link
// fails for good, the one between the leader A and B. B hears nothing and replaces A; C, which
// hears both, helps it. Now A hears nothing and replaces B. If only A and B ever lead, this never
// ends, although A and C were a quorum all the time. Raft has the same weakness and the same remedy
// (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 9.6).
//
// With pre-votes, a leader is replaced only when a quorum has timed out. A leader that hears from
// no quorum resigns, so a leader that can commit nothing soon falls silent and is replaced. Safety
// does not depend on this file.

import { assert } from "../../../core/error.ts";
import { silenceLimitMs } from "./failure_detector.ts";
import { isNextLeader } from "./leader_order.ts";
import { promisedMs } from "../lease.ts";
import { type GroupStep, isMember, othersOf, quorumOf } from "../step.ts";

/**
 * How many election timeouts a leader waits to hear from a quorum before it resigns. The wait is
 * long because resigning helps only if links fail in one direction.
 */
const quorumTimeoutFactor = 6;

/**
 * The random jitter of the election timeout, from `least` to `least + range` times the timeout. The
 * `next` replica in the leader order times out before the `later` ones. `any` applies to a group
 * without an order.
 */
const jitter = {
  any: { least: 0, range: 0.5 },
  next: { least: 0, range: 0.2 },
  later: { least: 0.3, range: 0.2 },
} as const;

/** Restarts the election timeout, with new jitter. */
export function resetElectionTimer(step: GroupStep): void {
  const { state, ctx } = step;
  state.heardAt = ctx.now;
  state.yieldsUntil = undefined;
  drawElectionTimeout(step);
  // The timer of a member that awaits another fires early, to see whether the link has closed.
  const awaitsOther = step.consensus.leader(step) !== ctx.self && state.toRedirect === undefined;
  waitFor(step, awaitsOther ? state.patienceMs : electionTimeoutOf(step));
}

/** The current election timeout: the failure detector's limit, with jitter and backoff. */
export function electionTimeoutOf(step: GroupStep): number {
  return step.state.patienceMs + silenceLimitMs(step) - step.ctx.attrs.viewChangeMs;
}

function waitFor({ state, ctx }: Pick<GroupStep, "state" | "ctx">, ms: number): void {
  state.patienceEndsAt = ctx.now + ms;
  ctx.setTimer("patience", ms);
}

/** Draws a randomized election timeout, so that the replicas do not all time out at once. */
export function drawElectionTimeout(step: GroupStep): void {
  const ms = step.consensus.timeoutMs(step);
  const isNext = isNextLeader(step);
  const { least, range } = jitter[isNext === undefined ? "any" : isNext ? "next" : "later"];
  step.state.patienceMs = ms + Math.floor((least + step.ctx.random() * range) * ms);
  step.state.patienceBaseMs = step.ctx.attrs.viewChangeMs;
}

/**
 * Rescales the running election timeout if the grid has changed `viewChangeMs`. Returns whether it
 * has changed.
 */
export function followElectionTimeout(step: Pick<GroupStep, "state" | "ctx">): boolean {
  const { state, ctx: { now, attrs: { viewChangeMs } } } = step;
  if (state.patienceBaseMs === undefined || state.patienceBaseMs === viewChangeMs) return false;
  state.patienceMs = Math.ceil(state.patienceMs * viewChangeMs / state.patienceBaseMs);
  state.patienceBaseMs = viewChangeMs;
  // Count the timeout from now, since the leader's next heartbeat still comes at the old interval.
  state.heardAt = Math.max(state.heardAt, now);
  if (state.patienceEndsAt > now + state.patienceMs) waitFor(step, state.patienceMs);
  return true;
}

/**
 * Handles the election timer. If the timeout has really expired, a leader resigns and any other
 * member asks for pre-votes. Otherwise the timer is set again.
 */
export function checkElectionTimeout(step: GroupStep): void {
  const { state, ctx, consensus } = step;
  // The box is stopping and the handover has timed out, so stop without a successor.
  if (state.toRedirect !== undefined) return ctx.stop();
  discountStall(step, ctx.now - state.patienceEndsAt);
  const leads = consensus.leads(step);
  const heardAt = leads ? quorumHeardAt(step) : state.heardAt;
  if (heardAt + state.patienceMs > ctx.now) {
    state.yieldsUntil = undefined;
    consensus.onLeaderAlive(step);
  }
  const factor = leads ? quorumTimeoutFactor : 1;
  const restMs = Math.max(heardAt + factor * state.patienceMs - ctx.now, promisedMs(step));
  if (restMs > 0) return waitFor(step, restMs);
  // The leader's link may close at any moment of the longer wait, so look again soon.
  const openMs = heardAt + factor * electionTimeoutOf(step) - ctx.now;
  if (openMs > 0) waitFor(step, Math.min(openMs, ctx.attrs.heartbeatMs));
  else if (leads) consensus.resign(step);
  else askForPreVotes(step);
}

/**
 * Discounts a stall of this box, which shows as a timer that is `lateMs` late. The box could
 * receive nothing meanwhile, so that time must not count as silence of other replicas.
 */
function discountStall(step: GroupStep, lateMs: number): void {
  const { state, ctx } = step;
  if (lateMs <= ctx.attrs.heartbeatMs || lateMs <= silenceLimitMs(step) / 5) return;
  const excused = (heardAt: number) => Math.min(ctx.now, heardAt + lateMs);
  state.heardAt = excused(state.heardAt);
  for (const [agent, heardAt] of state.heard) state.heard.set(agent, excused(heardAt));
}

/**
 * When this leader last heard from a quorum. A leader that can send but hears no quorum must
 * resign. Otherwise its heartbeats would keep the others from electing a leader that can commit.
 */
function quorumHeardAt(step: GroupStep): number {
  const { state, ctx } = step;
  const others = othersOf(step).map((agent) => state.heard.get(agent) ?? 0).sort((a, b) => b - a);
  const missing = quorumOf(step) - 1;
  return missing === 0 ? ctx.now : others[missing - 1] ?? ctx.now;
}

/**
 * Starts a round of pre-votes. The election timer repeats this every `resendMs`, until the leader
 * is heard or a quorum agrees.
 */
function askForPreVotes(step: GroupStep): void {
  const { state, ctx, consensus } = step;
  assert(promisedMs(step) === 0, "a member seeks no election while its lease promise holds");
  state.preVotes.clear();
  waitFor(step, ctx.attrs.resendMs);
  // A replica that is a quorum by itself need not ask.
  if (!tryStartElection(step)) consensus.askForPreVotes(step);
}

/**
 * The answer to a pre-vote request: whether the leader has timed out here too, and for how long it
 * has been silent.
 */
export function preVoteOf(
  step: GroupStep,
): { readonly granted: boolean; readonly silentMs: number } {
  const { state, ctx, rules, consensus } = step;
  const silentMs = consensus.leads(step) ? 0 : Math.max(0, Math.floor(ctx.now - state.heardAt));
  // A leader that asks for a pre-vote has restarted or resigned, so it needs no more time.
  const limitMs = ctx.from === consensus.leader(step)
    ? ctx.attrs.viewChangeMs
    : silenceLimitMs(step);
  return { granted: rules.isMissed(silentMs, limitMs), silentMs };
}

/**
 * Delays this replica's own candidacy so that another candidate can go first, which avoids
 * competing elections. It yields only once, since the other candidate may be unable to receive
 * answers.
 */
export function yieldOnce(step: GroupStep): void {
  step.state.yieldsUntil ??= step.ctx.now + step.ctx.attrs.viewChangeMs;
}

/** Counts a pre-vote that the sender has granted, and starts an election if that makes a quorum. */
export function takePreVote(step: GroupStep): void {
  step.state.preVotes.add(step.ctx.from);
  tryStartElection(step);
}

/**
 * Postpones the election timeout because another replica heard the leader `silentMs` ago. The
 * timeout counts from then, not from now. Otherwise the replicas would keep each other waiting for
 * a dead leader.
 */
export function hearThroughOther(step: GroupStep, silentMs: number): void {
  const { state, ctx } = step;
  state.heardAt = Math.max(state.heardAt, ctx.now - silentMs);
  const restMs = state.heardAt + state.patienceMs - ctx.now;
  if (restMs > 0) waitFor(step, restMs);
}

/** Starts an election if a quorum has granted pre-votes. Returns whether it started one. */
function tryStartElection(step: GroupStep): boolean {
  const { state, ctx, rules, consensus } = step;
  // The leader may have been heard since the pre-votes were requested.
  if (state.heardAt + electionTimeoutOf(step) > ctx.now) return false;
  if (ctx.now < (state.yieldsUntil ?? 0)) return false;
  if (!rules.isMissedByQuorum(state.preVotes.size, quorumOf(step))) return false;
  assert(isMember(step, ctx.self), "only a member stands for election");
  consensus.startElection(step);
  return true;
}
