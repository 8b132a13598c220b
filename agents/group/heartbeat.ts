// When a leader sends heartbeats, and which of them are answered. Waking a process costs more than any message, so an
// idle group avoids that:
//
//   - Heartbeats leave at multiples of their interval. All leaders of a box then share one step, and one write to each
//     other box.
//   - An idle leader sends half as many. Members wait no longer for it than for a busy one, so failover is no slower.
//   - Members answer only as often as the leader must hear a quorum, unless it needs its lease for reads.
//
// Each group keeps its own heartbeat, so a replica that is stuck in a live box is missed like any other. Members of
// earlier releases ignore `quiet`, and answer every heartbeat.

import type { AgentId } from "../../core/id.ts";
import { auditStamp } from "./audit.ts";
import { leaseStamp } from "./lease.ts";
import type { Report } from "./protocol.ts";
import { othersOf, type Step } from "./step.ts";
import { isFitToLead } from "./versions.ts";

/** A group is idle after this long without a change, as a multiple of `viewChangeMs`. */
const idleAfter = 2;

/** How long an idle leader keeps its lease after a read. The first read after that goes through the log. */
const leaseKeptMs = 2000;

/** What a heartbeat carries, whatever the protocol. */
type Stamp = ReturnType<typeof leaseStamp> & ReturnType<typeof auditStamp> & { quiet?: boolean };

/** Milliseconds until the next multiple of `everyMs`. Timers of a box that are set like this go off together. */
export function untilTick(now: number, everyMs: number): number {
  // Rounding may put `now` just before the tick that it stands for.
  return everyMs + 0.001 - (now + 0.001) % everyMs;
}

/** Has `send` send a heartbeat to each other member. Returns the milliseconds until the next one. */
export function sendHeartbeats(step: Step, send: (to: AgentId, stamp: Stamp) => void): number {
  const { state, ctx: { now, attrs } } = step;
  const audit = auditStamp(step);
  noteChange(step);
  const idle = isIdle(step);
  const needsLease = !idle || now < state.readAt + leaseKeptMs;
  // One heartbeat may be lost, and still no member misses the leader and its lease goes on.
  const longestMs = Math.min(attrs.viewChangeMs, needsLease && attrs.leaseMs || Infinity) / 2;
  const everyMs = (idle && 2 * attrs.heartbeatMs <= longestMs ? 2 : 1) * attrs.heartbeatMs;
  const answersAt = now + untilTick(now, answerMs(step)) - answerMs(step);
  for (const agent of othersOf(step)) {
    const quiet = !needsLease && (state.heard.get(agent) ?? 0) > answersAt;
    send(agent, { ...needsLease && leaseStamp(step), ...audit, ...idle && { quiet } });
  }
  return untilTick(now, everyMs);
}

/** How often an idle leader asks for an answer. It asks again until one has come. */
export function answerMs({ ctx: { attrs } }: Step): number {
  return Math.min(10 * attrs.heartbeatMs, 2.5 * attrs.viewChangeMs);
}

/** Whether the heartbeats of this leader have found nothing to do for a while. */
export function isIdle({ state: { still }, ctx }: Step): boolean {
  return still !== undefined && ctx.now >= still.since + idleAfter * ctx.attrs.viewChangeMs;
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
  { quiet }: { readonly quiet?: boolean | undefined },
  { report }: { readonly report?: Report },
): boolean {
  return !quiet || report?.digest !== undefined || report?.restarted === true ||
    report?.unfit === true;
}

/**
 * Whether the wait for a silent leader, or for a leader's quorum, would end before the next heartbeat of an idle group.
 * The replica then checks it in this step, and its box need not wake for that.
 */
export function endsPatienceSoon({ state, ctx }: Step): boolean {
  return state.toRedirect === undefined &&
    state.patienceEndsAt < ctx.now + 2.5 * ctx.attrs.heartbeatMs;
}
