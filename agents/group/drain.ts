// Before a voluntary handover, the leader drains the executor on its box: the executor starts no
// new attempts of activities, and lets the running ones finish. The next executor would otherwise
// run them again. The executor's side is ../replicated/executor/drain.ts.

import { drainMsMax, pauseMs } from "../../core/host/drain.ts";
import type { AgentId } from "../../core/id.ts";
import type { GroupStep } from "./step.ts";

/**
 * How long an urgent handover waits for the drain. This is enough to record that the running
 * attempts were interrupted, and did not fail by themselves.
 */
const urgentMs = 200;

/**
 * The minimum time between two drains, so that activities still run while a handover keeps failing.
 */
const intervalMs = 10_000;

/**
 * Asks the executor to drain, and returns whether the handover may begin. The caller must poll
 * until the result is true.
 */
export function drainExecutor(
  { state, ctx }: GroupStep,
  successor: AgentId,
  { isUrgent = false } = {},
): boolean {
  if (!state.follower?.hasActivities || successor === ctx.self) return true;
  if (state.drain === undefined || ctx.now >= state.drain.since + intervalMs) {
    state.drain = { since: ctx.now, isDone: false };
    ctx.sendTo(state.follower.agent, { type: "drain", successor });
  }
  const { drain } = state;
  if (!drain.isDone && ctx.now < drain.since + (isUrgent ? urgentMs : drainMsMax)) return false;
  drain.allowedAt ??= ctx.now;
  // The executor resumes its activities after `pauseMs`, so a later handover needs a new drain.
  return isUrgent || ctx.now < drain.allowedAt + pauseMs;
}

export function onDrained({ state }: GroupStep): void {
  if (state.drain !== undefined) state.drain.isDone = true;
}
