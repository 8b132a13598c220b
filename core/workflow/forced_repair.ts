// A forced repair goes on where a repair would ask the operator, and logs what it repeats or sets
// aside. A run gets one if its code has changed at a child whose start was refused. Data of formats
// 5 to 7 also have forced repairs that a caller has requested.

import { nowOf, type RunContext } from "./context.ts";
import type { Workflow } from "./flow.ts";
import { noticeNote } from "./notices.ts";
import { setAside } from "./repair.ts";
import { planRepair, type RepairPlan, repeatsOf } from "./repair_plan.ts";
import { nameOfStep, type Run, type RunStep } from "./run.ts";
import { matters } from "./set_aside.ts";
import type { Divergence } from "./stuck.ts";

/** Sets aside a run's steps without asking an operator, and logs those that the code leaves out. */
export function forceRepair(workflow: Workflow, run: Run, ctx: RunContext): void {
  setAside(run, ctx, { keep: [], redo: [], isForced: true });
  const { unmatched } = planRepair(workflow, run, ctx.key, nowOf(ctx)).preview;
  logSteps(ctx, unmatched.filter(matters), "a repair has set it aside, and it keeps its effect");
}

/** Logs the steps that a run under a forced repair is about to take a second time. */
export function logRepeats({ repair }: Run, ctx: RunContext, { preview }: RepairPlan): void {
  if (!repair?.isForced) return;
  const why = "a repair runs it again, with a new idempotency key";
  logSteps(ctx, repeatsOf(preview).map(({ command }) => command), why);
}

function logSteps(
  ctx: RunContext,
  steps: readonly Pick<RunStep, "kind" | "name">[],
  what: string,
): void {
  for (const [name, { length }] of Map.groupBy(steps, nameOfStep)) {
    const notice = `${name}: ${what}${length === 1 ? "" : ` (${length} times)`}`;
    ctx.note(noticeNote, { key: ctx.key, notice });
  }
}

/**
 * Whether the code first differs from the history at a child whose start was refused. That child
 * never ran, so the run can be repaired without an operator.
 */
export function isAtRefusedChild(run: Run, divergence: Divergence): boolean {
  const isIdle = run.steps.every(({ work }, at) => at < divergence.steps || !work);
  return isIdle &&
    run.history.some((event) => event[0] === "refused" && event[2] === divergence.steps);
}
