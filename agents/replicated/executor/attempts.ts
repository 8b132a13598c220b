// Tracks the running attempts of activities across a restart of the agent. When the agent throws,
// its inner host is discarded, but the same executor most likely runs it again, so the attempts
// continue. The next host inherits the running attempts, and gets the results that have arrived
// meanwhile.

import type {
  ActivityCall,
  ActivityEvent,
  ActivityOutput,
  OverdueAttempt,
} from "../../../core/contract/activity.ts";
import type { ExecutorStep } from "./executor_state.ts";

/** The run number of each running attempt, by the id of its activity. */
export const runningOf = ({ state, ctx }: ExecutorStep) =>
  state.attempts.running.get(ctx.attrs.name);

/**
 * Buffers an attempt's result for the agent's next host. Keeps at most one result for each running
 * activity, and prefers a success to a failure or an interruption.
 */
export function keepAttemptEnd(step: ExecutorStep, event: ActivityEvent): void {
  const { ended } = step.state.attempts;
  const run = runningOf(step)?.get(event.id);
  const isEnd = event.type !== "call" && event.type !== "started" && event.type !== "timed";
  if (run === undefined || !isEnd) return;
  const hasNoResult = event.type === "failed" || event.type === "interrupted";
  if (!hasNoResult || (event.run === run && !ended.has(event.id))) ended.set(event.id, event);
}

/**
 * Keeps an attempt's call to the agent until the reply is committed. If the agent restarts before
 * that, the call is delivered again.
 */
export function keepCall(step: ExecutorStep, call: ActivityCall): void {
  if (runningOf(step)?.get(call.id) === call.run) step.state.attempts.calls.set(call.id, call);
}

/**
 * Passes the running attempts to a host that is about to start. Returns the buffered calls and
 * results, which the caller must deliver.
 */
export function inheritAttempts(step: ExecutorStep): ActivityEvent[] {
  const { attempts } = step.state;
  const events = [...attempts.calls.values(), ...attempts.ended.values()];
  attempts.ended.clear();
  attempts.resumed = new Set(runningOf(step)?.values());
  return events;
}

/** Passes an activity command of a committed step to the box, which runs the activities. */
export function commandAttempt(step: ExecutorStep, command: ActivityOutput | OverdueAttempt): void {
  const { state: { phase, attempts }, ctx } = step;
  if (command.type === "start") {
    // A new host repeats `start` for each inherited attempt. Skip the command if the attempt has
    // ended since, or it would run again.
    const hasEnded = attempts.resumed.delete(command.run) &&
      runningOf(step)?.get(command.id) !== command.run;
    if (hasEnded || phase.status !== "acting") return;
  } else if (
    command.type === "reply" && attempts.calls.get(command.id)?.number === command.number
  ) {
    attempts.calls.delete(command.id);
  }
  ctx.system.commandActivity(command);
}

/** Cancels all running attempts of activities. The executor of the next term retries them. */
export function cancelAttempts({ state: { attempts }, ctx, inner }: ExecutorStep): void {
  if (inner.activities === undefined) return;
  attempts.running.clear();
  attempts.calls.clear();
  attempts.ended.clear();
  ctx.system.commandActivity({ type: "cancelAll" });
}
