// A rewind is a repair without its refusals, for the programs of releases before 0.6.0. Where a
// repair would ask the operator, it goes on, and logs what it repeats or sets aside.

import { repairFormat } from "../contract/stored_format.ts";
import { isFormat4, nowOf, type RunContext } from "./context.ts";
import { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { noticeNote } from "./notices.ts";
import { hasDoubts, type RepairResult, setAside } from "./repair.ts";
import { type Plan, planRepair, repeatsOf } from "./repair_plan.ts";
import { isOpen, nameOfStep, type Run, type RunStep } from "./run.ts";
import { matters } from "./set_aside.ts";
import { stopStep } from "./steps.ts";
import type { Divergence } from "./stuck.ts";

export function rewind(workflow: Workflow, run: Run, ctx: RunContext): RepairResult {
  if (!isOpen(run)) return "needless";
  const { divergence } = new Execution(workflow, run, ctx.key).findTrouble() ?? {};
  if (divergence === undefined) {
    if (!hasDoubts(workflow, run, ctx.key)) return "needless";
  } else {
    const problem = isFormat4(ctx)
      ? "not all boxes of the agent run this release yet"
      : validateRewind(run, divergence);
    if (problem !== undefined) return { refusal: problem };
  }
  forceRepair(workflow, run, ctx, divergence);
  return "done";
}

/** Sets aside a run's steps without asking an operator, and logs those that the code leaves out. */
export function forceRepair(
  workflow: Workflow,
  run: Run,
  ctx: RunContext,
  from?: Divergence,
): void {
  const log = (steps: readonly RunStep[]) =>
    logSteps(ctx, steps.filter(matters), "a rewind has set it aside, and it keeps its effect");
  if (ctx.format < repairFormat && from !== undefined) {
    log(run.steps.slice(from.steps));
    for (let step = from.steps; step < run.steps.length; step++) stopStep(run, ctx, step);
    return ctx.append(["rewound", nowOf(ctx), from]);
  }
  setAside(run, ctx, { keep: [], redo: [], isForced: true });
  log(planRepair(workflow, run, ctx.key, nowOf(ctx)).preview.unmatched);
}

/** Logs the steps that a rewound run is about to take a second time. */
export function logRepeats({ repair }: Run, ctx: RunContext, { preview }: Plan): void {
  if (!repair?.isForced) return;
  const why = "a rewind runs it again, with a new idempotency key";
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
 * never ran, so the run can be rewound without an operator.
 */
export function isAtRefusedChild(run: Run, divergence: Divergence): boolean {
  return validateRewind(run, divergence) === undefined &&
    run.history.some((event) => event[0] === "refused" && event[2] === divergence.steps);
}

function validateRewind({ steps }: Run, divergence: Divergence): string | undefined {
  const at = steps.findIndex(({ work }, at) => at >= divergence.steps && work);
  const step = steps[at];
  return step &&
    `step ${at + 1} (${nameOfStep(step)}) still runs. Wait for its end, or end it with ovid work`;
}
