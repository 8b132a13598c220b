// What becomes of a run after its end. With a written `retentionMs` it is deleted, which frees its
// key. Otherwise it only drops its values, so that a late `start` cannot repeat its effects.

import type { RunContext } from "./context.ts";
import type { Workflow } from "./flow.ts";
import { report, untakenSignals } from "./notices.ts";
import type { Run } from "./run.ts";

const hourMs = 3_600_000;

const weekMs = 7 * 24 * hourMs;

/** How long after its end a run keeps its values. */
export function retentionOf(
  { retentionMs = weekMs }: Workflow,
  { beginning, status }: Run,
): number {
  if (beginning !== undefined) return retentionMs;
  // A child that was cancelled before its start must outlast a late start, which then does nothing.
  return Math.max(retentionMs, status === "unknown" ? weekMs : hourMs);
}

/** Sets the `delete` alarm of a run that has ended. */
export function scheduleExpiry(workflow: Workflow, run: Run, ctx: RunContext, since: number): void {
  const ms = retentionOf(workflow, run);
  if (ms === Infinity) return;
  if (ms !== run.keptMs) ctx.append(["kept", ms]);
  ctx.setAlarm("delete", since + ms);
}

/** Handles the `delete` alarm. A `retentionMs` that has been raised since postpones it. */
export function expire(workflow: Workflow, run: Run, ctx: RunContext): void {
  const since = run.history.at(-1)?.[1] ?? run.since;
  const ms = retentionOf(workflow, run);
  if (ms > (run.keptMs ?? 0) && since + ms > ctx.wallNow) {
    return scheduleExpiry(workflow, run, ctx, since);
  }
  // Before format 8, a key without a run may hold signals.
  if (workflow.retentionMs !== undefined || run.status === "unknown") {
    report(run, ctx, untakenSignals(run));
    deleteRun(run, ctx);
  } else ctx.append(["dropped"]);
}

/** Deletes a run, so that the next one with its key has another identity. */
export function deleteRun({ beginning }: Run, ctx: RunContext): void {
  if (beginning?.generation !== undefined) ctx.endGeneration(beginning.generation);
  ctx.delete();
}
