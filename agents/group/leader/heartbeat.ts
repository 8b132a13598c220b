// When a leader sends heartbeats, and which of them are answered. Waking a process costs more than any message, so an
// idle group avoids that:
//
//   - Its heartbeats leave at multiples of their interval. All leaders of a box then share one step, and one write to
//     each other box.
//   - Its leader sends half as many. Members wait no longer for it than for a busy one, so failover is no slower.
//   - Members answer only as often as the leader must hear a quorum, unless it needs its lease for reads.
//   - With `idleMs`, the leader rests: it sends fewer still, and tells the members to wait longer.
//
// Each group keeps its own heartbeat, so a replica that is stuck in a live box is missed like any other.

import type { z } from "zod";
import { internalsOf } from "../../../core/host/handlers/context.ts";
import type { AgentId } from "../../../core/id.ts";
import { auditStamp } from "./audit.ts";
import { roomStamp } from "./full_disk.ts";
import { isIdle } from "../idle.ts";
import { leaseStamp } from "../lease.ts";
import type { heartbeat, idleBeat, Report } from "../protocol.ts";
import { othersOf, type Step } from "../step.ts";
import { isFitToLead } from "./versions.ts";

/** How long an idle leader keeps its lease after a read. The first read after that goes through the log. */
const leaseKeptMs = 2000;

/** What a heartbeat of an idle leader says. */
type Idle = Readonly<z.infer<z.ZodObject<typeof idleBeat>>>;

/** What a heartbeat carries, whatever the protocol. */
type Stamp = Readonly<z.infer<z.ZodObject<typeof heartbeat>>>;

/** Milliseconds until the next multiple of `everyMs`. Timers of a box that are set like this go off together. */
export function untilTick(now: number, everyMs: number): number {
  // Rounding may put `now` just before the tick that it stands for.
  return everyMs + 0.001 - (now + 0.001) % everyMs;
}

/** Has `send` send a heartbeat to each other member. Returns the milliseconds until the next one. */
export function sendHeartbeats(step: Step, send: (to: AgentId, stamp: Stamp) => void): number {
  const { state, ctx: { now, attrs } } = step;
  const audit = { ...auditStamp(step), ...roomStamp(step) };
  noteChange(step);
  const others = othersOf(step);
  state.rests = false;
  if (!isIdle(step) || internalsOf(step.ctx).budget?.isSaturated(now)) {
    for (const agent of others) send(agent, { ...leaseStamp(step), ...audit });
    return attrs.heartbeatMs;
  }
  const needsLease = now < state.readAt + leaseKeptMs;
  const shortMs = idleIntervalMs(step, needsLease);
  const restMs = Math.min(attrs.idleMs ?? 0, answerMs(step));
  state.rests = restMs > shortMs && !needsLease;
  const answersAt = now + untilTick(now, answerMs(step)) - answerMs(step);
  const stamp = { ...needsLease && leaseStamp(step), ...audit, ...state.rests && { restMs } };
  for (const agent of others) {
    send(agent, { ...stamp, quiet: !needsLease && (state.heard.get(agent) ?? 0) > answersAt });
  }
  return untilTick(now, state.rests ? restMs : shortMs);
}

/** One heartbeat may be lost, and still no member misses the leader, and its lease goes on. */
function idleIntervalMs({ ctx: { attrs } }: Step, needsLease: boolean): number {
  const { heartbeatMs, viewChangeMs, leaseMs } = attrs;
  const waitMs = needsLease ? Math.min(viewChangeMs, leaseMs) : viewChangeMs;
  return 4 * heartbeatMs <= waitMs ? 2 * heartbeatMs : heartbeatMs;
}

/**
 * A member has taken a heartbeat of its leader. Returns whether to check its patience now, as
 * {@linkcode endsPatienceWithin} says.
 */
export function takeIdleBeat(step: Step, { quiet, restMs }: Idle): boolean {
  const { state, ctx: { now, from, attrs } } = step;
  if (quiet === undefined) return false;
  if (restMs !== undefined) {
    // Here too one heartbeat may be lost.
    state.heardAt = now + 2 * restMs - attrs.viewChangeMs / 2;
    const last = state.beats.get(from);
    if (last !== undefined) last.at = now + restMs;
  }
  return endsPatienceWithin(step, restMs ?? 2 * attrs.heartbeatMs);
}

/** What a member adds to its answer to a heartbeat. A leader of 0.1.0 rests only once all members have said this. */
export function patientStamp({ quiet }: Idle): { readonly patient?: true } {
  return quiet === undefined ? {} : { patient: true };
}

/** How often an idle leader asks for an answer. It asks again until one has come. */
export function answerMs({ ctx: { attrs } }: Step): number {
  return Math.min(10 * attrs.heartbeatMs, 2.5 * attrs.viewChangeMs);
}

/** Notes whether anything has happened since the last heartbeat. */
function noteChange(step: Step): void {
  const { state, ctx, consensus } = step;
  const position = consensus.position(step);
  const { view } = consensus.stamp(step);
  const { own } = state.audit;
  // Digests advance with heartbeats, and a leader with other code than the group's watches who could replace it.
  const isBusy = state.pending.size > 0 || (own !== undefined && own.sum === undefined) ||
    !consensus.isCurrent(step) || !isFitToLead(step);
  const { still } = state;
  if (isBusy || still?.position !== position || still.view !== view) {
    state.still = { position, view, since: ctx.now };
  }
}

/** Whether a member answers a heartbeat of its leader, if it has this to report. */
export function isAnswered(
  { quiet }: Idle,
  { report }: { readonly report?: Report },
): boolean {
  return !quiet || report?.digest !== undefined || report?.restarted === true ||
    report?.unfit === true;
}

/**
 * Whether the wait for a silent leader, or for a leader's quorum, would end before the next heartbeat, in `ms`.
 * The replica then checks it in this step, and its box need not wake for that.
 */
export function endsPatienceWithin({ state, ctx }: Step, ms: number): boolean {
  return state.toRedirect === undefined &&
    state.patienceEndsAt < ctx.now + ms + ctx.attrs.heartbeatMs / 2;
}
