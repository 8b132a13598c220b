// Before a leader hands over of its own accord, the executor beside it lets its attempts of activities end. The next
// executor would otherwise run them again. The executor's side is ../replicated/executor/drain.ts.

import { drainMsMax, pauseMs } from "../../core/host/drain.ts";
import type { AgentId } from "../../core/id.ts";
import type { Step } from "./step.ts";

/** How long an urgent handover waits. That is enough to record that the attempts were cut short by no fault of theirs. */
const urgentMs = 200;

/** The least time between two drains, so that attempts still start while a handover keeps failing. */
const intervalMs = 10_000;

/** Asks the executor to drain, and returns whether the handover may begin. Call it again until it may. */
export function drainExecutor(
  { state, ctx }: Step,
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
  // Attempts start again after their pause, so a later handover waits for the next drain.
  return isUrgent || ctx.now < drain.allowedAt + pauseMs;
}

export function onDrained({ state }: Step): void {
  if (state.drain !== undefined) state.drain.isDone = true;
}
