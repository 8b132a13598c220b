// The attempts of activities outlast the host of an agent that throws, since its executor most likely runs it again. The
// next host counts those that still run, and gets the results of those that have ended meanwhile.

import type {
  ActivityCall,
  ActivityEvent,
  ActivityOutput,
} from "../../../core/contract/activity.ts";
import { internalsOf } from "../../../core/host/handlers/context.ts";
import type { ExecutorStep } from "./executor_state.ts";

const runningOf = ({ state, ctx }: ExecutorStep) => state.attempts.running.get(ctx.attrs.name);

/** Keeps the end of an attempt for the next host: at most one for each that counts as running, and a success before a failure. */
export function keepAttemptEnd(step: ExecutorStep, event: ActivityEvent): void {
  const { ended } = step.state.attempts;
  const run = runningOf(step)?.get(event.id);
  if (run === undefined || event.type === "call" || event.type === "timed") return;
  if (event.type !== "failed" || (event.run === run && !ended.has(event.id))) {
    ended.set(event.id, event);
  }
}

/** Keeps a call until its reply is committed, since the host may be gone before that. */
export function keepCall(step: ExecutorStep, call: ActivityCall): void {
  if (runningOf(step)?.get(call.id) === call.run) step.state.attempts.calls.set(call.id, call);
}

/** A host is about to start. Returns the calls and the ends that were kept for it. */
export function inheritAttempts(step: ExecutorStep): ActivityEvent[] {
  const { attempts } = step.state;
  const events = [...attempts.calls.values(), ...attempts.ended.values()];
  attempts.ended.clear();
  attempts.resumed = new Set(runningOf(step)?.values());
  return events;
}

/** Passes on the command of a committed step. */
export function commandAttempt(step: ExecutorStep, command: ActivityOutput): void {
  const { state: { phase, attempts }, ctx } = step;
  if (command.type === "start") {
    // A host repeats the start of each attempt that it takes over. One that has ended since would run again.
    const hasEnded = attempts.resumed.delete(command.run) &&
      runningOf(step)?.get(command.id) !== command.run;
    if (hasEnded || phase.status !== "acting") return;
  } else if (
    command.type === "reply" && attempts.calls.get(command.id)?.number === command.number
  ) {
    attempts.calls.delete(command.id);
  }
  internalsOf(ctx).commandActivity(command);
}

/** Gives up all attempts. The executor of the next term repeats them. */
export function cancelAttempts({ state: { attempts }, ctx, inner }: ExecutorStep): void {
  if (inner.activities === undefined) return;
  attempts.running.clear();
  attempts.calls.clear();
  attempts.ended.clear();
  internalsOf(ctx).commandActivity({ type: "cancelAll" });
}
