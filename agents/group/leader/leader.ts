// When a silent leader is replaced. A replica that has not heard it for too long first asks the others whether they
// miss it too. Neither paper has such a step: there, a replica that hears nothing replaces the leader.
//
// That is enough while links fail only together with their replicas. Suppose that a single link fails for good, the one
// between the leader A and B. B hears nothing and replaces A; C, which hears both, helps it. Now A hears nothing and
// replaces B. If only A and B ever lead, this never ends, although A and C were a quorum all the time. Raft has the
// same weakness and the same remedy (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 9.6).
//
// With this step, a leader is replaced only when a quorum misses it. A leader that hears no quorum resigns by itself,
// so one that can decide nothing soon falls silent and is missed. Safety does not depend on any of this.

import { internalsOf } from "../../../core/host/handlers/context.ts";
import { bulkGrace } from "../../../core/messages/bulk.ts";
import { noteDelay, silenceMsMin } from "../delay.ts";
import { isNextLeader } from "./leader_order.ts";
import { promisedMs } from "../lease.ts";
import { othersOf, quorumOf, type Step } from "../step.ts";

/** A leader waits this many times longer for its quorum. Its resignation helps only if links fail in one direction. */
const leaderPatience = 6;

/** How long a box needs to read the mail that came while its thread was held up. */
const readMs = 10;

/** What a replica adds at random to its wait for a silent leader, as a share of that wait, by its place in the leader order. */
const extraWaits = {
  any: { least: 0, range: 0.5 },
  next: { least: 0, range: 0.2 },
  later: { least: 0.3, range: 0.2 },
} as const;

/** Restarts the wait for a silent leader. */
export function beginPatience(step: Step): void {
  const { state, ctx } = step;
  state.heardAt = ctx.now;
  state.yieldsUntil = undefined;
  drawPatience(step);
  waitFor(step, patienceOf(step));
}

/** How long to wait for a silent leader now. */
export function patienceOf(step: Step): number {
  const { state, ctx } = step;
  return state.patienceMs + silenceMsMin(step) - ctx.attrs.viewChangeMs;
}

function waitFor({ state, ctx }: Pick<Step, "state" | "ctx">, ms: number): void {
  state.patienceEndsAt = ctx.now + ms;
  ctx.setTimer("patience", ms);
}

/** Draws how long to wait for a silent leader, so that the replicas do not all lose patience at once. */
export function drawPatience(step: Step): void {
  const ms = step.consensus.patienceMs(step);
  const isNext = isNextLeader(step);
  const { least, range } = extraWaits[isNext === undefined ? "any" : isNext ? "next" : "later"];
  step.state.patienceMs = ms + Math.floor((least + step.ctx.random() * range) * ms);
  step.state.patienceBaseMs = step.ctx.attrs.viewChangeMs;
}

/** Scales the current wait for a silent leader, if the grid has changed the election timeout. Returns whether it has. */
export function followElectionTimeout(step: Pick<Step, "state" | "ctx">): boolean {
  const { state, ctx: { now, attrs: { viewChangeMs } } } = step;
  if (state.patienceBaseMs === undefined || state.patienceBaseMs === viewChangeMs) return false;
  state.patienceMs = Math.ceil(state.patienceMs * viewChangeMs / state.patienceBaseMs);
  state.patienceBaseMs = viewChangeMs;
  // The leader's next heartbeat still comes after the old interval.
  state.heardAt = Math.max(state.heardAt, now);
  if (state.patienceEndsAt > now + state.patienceMs) waitFor(step, state.patienceMs);
  return true;
}

/** The wait for a silent leader is over. */
export function onPatienceEnd(step: Step): void {
  const { state, ctx, consensus } = step;
  // The box stops, and no other replica has taken over in time.
  if (state.toRedirect !== undefined) return ctx.stop();
  excuseStall(step, ctx.now - state.patienceEndsAt);
  const leads = consensus.leads(step);
  const heardAt = leads ? quorumHeardAt(step) : state.heardAt;
  if (heardAt + patienceOf(step) > ctx.now) {
    state.yieldsUntil = undefined;
    consensus.lasts(step);
  }
  const endsAt = heardAt + patienceOf(step) * (leads ? leaderPatience : 1);
  const restMs = Math.max(endsAt - ctx.now, promisedMs(step));
  if (restMs > 0) waitFor(step, restMs);
  else if (mayHaveUnreadMail(step)) waitFor(step, readMs);
  else if (isExcusedByBulk(step, heardAt)) waitFor(step, ctx.attrs.heartbeatMs);
  else if (leads) consensus.resign(step);
  else askForPreVotes(step);
}

/**
 * Whether a handler on this box has held up its thread until just now. The timer may be on time all the same, and go off
 * before the sockets are read. Each wait is extended once, or a busy box would never miss its leader.
 */
function mayHaveUnreadMail({ state, ctx }: Step): boolean {
  if (!internalsOf(ctx).budget?.wasOverrunSince(ctx.now - readMs)) return false;
  if (state.extendedUntil === state.patienceEndsAt) return false;
  state.extendedUntil = ctx.now + readMs;
  return true;
}

/** Whether large values may explain the silence. A crash closes the leader's link, which ends this wait. */
function isExcusedByBulk(step: Step, heardAt: number): boolean {
  const { ctx, consensus } = step;
  return ctx.now - heardAt < bulkGrace.silenceMs &&
    internalsOf(ctx).budget?.backpressure.isBusy?.(consensus.leader(step)) === true;
}

/** The timer is late, so this box has stood still. It could hear nothing meanwhile, and that is no silence of others. */
function excuseStall(step: Step, lateMs: number): void {
  const { state, ctx } = step;
  if (lateMs <= ctx.attrs.heartbeatMs) return;
  noteDelay(step, lateMs);
  const excused = (heardAt: number) => Math.min(ctx.now, heardAt + lateMs);
  state.heardAt = excused(state.heardAt);
  for (const [agent, heardAt] of state.heard) state.heard.set(agent, excused(heardAt));
}

/**
 * When a quorum was last heard. A leader that can send but hears no quorum must resign: otherwise its messages would
 * keep the others from replacing it by one that can decide something.
 */
function quorumHeardAt(step: Step): number {
  const { state, ctx } = step;
  const others = othersOf(step).map((agent) => state.heard.get(agent) ?? 0).sort((a, b) => b - a);
  const missing = quorumOf(step) - 1;
  return missing === 0 ? ctx.now : others[missing - 1] ?? ctx.now;
}

/** Asks the others whether they miss the leader too, and repeats that until it is heard or a quorum misses it. */
function askForPreVotes(step: Step): void {
  const { state, ctx, consensus } = step;
  state.preVotes.clear();
  waitFor(step, ctx.attrs.resendMs);
  // A replica that is a quorum by itself need not ask.
  if (!standIfMissed(step)) consensus.askForPreVotes(step);
}

/** The answer to another replica that misses the leader: whether this one does too, and when it last heard it. */
export function preVoteOf(step: Step): { readonly granted: boolean; readonly silentMs: number } {
  const { state, ctx, rules, consensus } = step;
  const silentMs = consensus.leads(step) ? 0 : Math.max(0, Math.floor(ctx.now - state.heardAt));
  return { granted: rules.isMissed(silentMs, silenceMsMin(step)), silentMs };
}

/**
 * Lets another replica that misses the leader try first, so that two do not hold an election each. Only once: the other
 * may be unable to hear any answer.
 */
export function yieldOnce(step: Step): void {
  step.state.yieldsUntil ??= step.ctx.now + silenceMsMin(step);
}

/** Another replica misses the leader too. */
export function takePreVote(step: Step): void {
  step.state.preVotes.add(step.ctx.from);
  standIfMissed(step);
}

/**
 * Another replica has heard the leader `silentMs` ago. The wait counts from then: otherwise all would keep each other
 * waiting for a dead leader.
 */
export function hearThroughOther(step: Step, silentMs: number): void {
  const { state, ctx } = step;
  state.heardAt = Math.max(state.heardAt, ctx.now - silentMs);
  waitFor(step, Math.max(1, state.heardAt + patienceOf(step) - ctx.now));
}

/** Tries to lead if a quorum misses the leader. Returns whether it does. */
function standIfMissed(step: Step): boolean {
  const { state, ctx, rules, consensus } = step;
  // The leader may have been heard since.
  if (state.heardAt + patienceOf(step) > ctx.now) return false;
  if (ctx.now < (state.yieldsUntil ?? 0)) return false;
  if (!rules.isMissedByQuorum(state.preVotes.size, quorumOf(step))) return false;
  consensus.stand(step);
  return true;
}
