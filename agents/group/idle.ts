// Tracks whether a leader is idle. leader/heartbeat.ts describes how an idle leader saves work.

import type { Json } from "../../core/data/data.ts";
import type { GroupStep } from "./step.ts";

/** A group is idle after this long without a change, as a multiple of `viewChangeMs`. */
const idleAfter = 2;

/** Whether this leader has had no work, and no change of position or view, for a while. */
export function isIdle({ state: { still }, ctx }: GroupStep): boolean {
  return still !== undefined && ctx.now >= still.since + idleAfter * ctx.attrs.viewChangeMs;
}

/**
 * Records the time of a read at an idle leader, which then renews its lease for a while. A busy
 * leader renews its lease anyway.
 */
export function noteRead(step: GroupStep, operation: Json): void {
  const { state, ctx, machine } = step;
  if (ctx.attrs.leaseMs && isIdle(step) && machine.isRead(operation)) state.readAt = ctx.now;
}

/**
 * Ends idleness because the leader has work again, and cuts a long `idleMs` interval short, so that
 * the members return to their usual election timeout.
 */
export function endRest({ state, ctx }: GroupStep): void {
  state.still = undefined;
  if (!state.rests) return;
  state.rests = false;
  ctx.setTimer("heartbeat", ctx.attrs.heartbeatMs);
}
