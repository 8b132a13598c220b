// Decides how long a leader may be silent before it is replaced. The rule is:
//
// 1. A leader whose link has closed, or that asks to be replaced, gets `viewChangeMs`.
// 2. A leader that is silent on an open link gets a second, or one and a half times the longest
//    recent pause of its group if that is more. A late heartbeat, a slow call and a slow disk each
//    show a pause.
// 3. A timeout that the grid sets takes the place of that second.
//
// The second covers the pauses of a healthy box that are too rare to be learned: a garbage
// collection, a large value, a cold start. Longer pauses must be learned, or no view would last on
// an overloaded machine (the eventually perfect failure detector of Chandra and Toueg, "Unreliable
// Failure Detectors for Reliable Distributed Systems", 1996, section 9.1).
//
// election_timeout.ts acts on the verdict. Safety depends on neither file.

import { assert } from "../../../core/error.ts";
import { agentOfGroup, groupOf } from "../../../core/grid/parts.ts";
import { pauseMargin } from "../../../core/grid/timing.ts";
import { isLeaderLeaving } from "./slow_disk.ts";
import type { GroupStep } from "../step.ts";

/** A pause is half forgotten after this many times the least wait on an open link. */
const halfLife = 30;

/** The longest pause that heartbeats or a disk can show, as a multiple of `viewChangeMs`. */
const pauseMax = 32;

/** How long the awaited leader may be silent. During an election, that is the candidate. */
export function silenceLimitMs(step: GroupStep): number {
  const { state, ctx, consensus } = step;
  const { peers } = ctx.system;
  const leader = consensus.leader(step);
  const isKnown = state.knowsLeader || consensus.leads(step);
  if (!isKnown || peers.isClosed(leader) || isLeaderLeaving(step, leader)) {
    return ctx.attrs.viewChangeMs;
  }
  const slowCallMs = peers.slowCallMs(agentOfGroup(groupOf(ctx.self)), ctx.now - state.heardAt);
  const pauseMs = Math.max(slowCallMs, diskPauseMs(step));
  const limitMs = Math.max(learnedLimitMs(step), Math.floor(pauseMargin * pauseMs));
  assert(limitMs >= ctx.attrs.viewChangeMs, "an open link never shortens the wait for a leader");
  return limitMs;
}

/** The least wait on an open link. `ctx.attrs` cannot tell a written timeout from the default. */
function leastMs({ ctx }: GroupStep): number {
  const { instance, peers } = ctx.system;
  const isWritten = instance.entry.attrs["viewChangeMs"] !== undefined;
  return Math.max(ctx.attrs.viewChangeMs, isWritten ? 0 : peers.openLinkMs);
}

/**
 * How long this replica's disk would delay its heartbeats if it led, so that replacing a leader for
 * such a pause gains nothing. A heartbeat waits for one fsync, and now and then for two. That is too
 * rare to be learned from heartbeats: it would be forgotten between the elections that it causes.
 */
function diskPauseMs({ ctx }: GroupStep): number {
  return Math.min(2 * ctx.system.disk.syncMs, pauseMax * ctx.attrs.viewChangeMs);
}

function recentPauseMs(step: GroupStep): number {
  const { ms, at } = step.state.pause;
  return ms === 0 ? 0 : ms * 2 ** ((at - step.ctx.now) / (halfLife * leastMs(step)));
}

const learnedLimitMs = (step: GroupStep): number =>
  Math.max(leastMs(step), Math.floor(pauseMargin * recentPauseMs(step)));

/**
 * Records a heartbeat of the leader of `view`, and learns from how late it is. Heartbeats of a
 * deposed leader matter most, since they show that the wait was too short.
 */
export function noteBeat(step: GroupStep, view: number): void {
  const { state, ctx: { from, now, attrs: { heartbeatMs, viewChangeMs } } } = step;
  state.knowsLeader = true;
  const last = state.beats.get(from);
  if (last?.view !== view) return void state.beats.set(from, { view, at: now });
  const lateMs = now - last.at - heartbeatMs;
  last.at = now;
  if (2 * lateMs < viewChangeMs) return;
  if (lateMs >= viewChangeMs) state.lateBeatAt = now;
  // A pause counts as at most the present limit, so that a link that was cut for an hour adds little.
  const ms = Math.min(lateMs, learnedLimitMs(step), pauseMax * viewChangeMs);
  if (ms > recentPauseMs(step)) state.pause = { ms, at: now };
}

/** Whether the leader is late, or just was, but still gets time. An election would only add load. */
export function isLeaderLate(step: GroupStep): boolean {
  const { state: { heardAt, lateBeatAt = -Infinity }, ctx: { now, attrs } } = step;
  const since = now - heardAt >= attrs.viewChangeMs ? heardAt : lateBeatAt;
  return now < since + silenceLimitMs(step);
}
