// A rewind frees a run whose fixed code does not repeat its recorded steps, as after a bug that ran
// a `finally` block. It sets aside all steps from the first that differs. If the code later
// requests one of those, it gets the stored result, so that no step runs twice.

import { nowOf, type RunContext } from "./context.ts";
import { nameOfStep, type Run } from "./run.ts";
import { stopStep } from "./steps.ts";
import type { Divergence } from "./stuck.ts";

/** Why a run cannot be rewound now; undefined if it can. */
export function validateRewind({ steps }: Run, divergence: Divergence): string | undefined {
  const at = steps.findIndex(({ work }, at) => at >= divergence.steps && work);
  const step = steps[at];
  return step &&
    `step ${at + 1} (${nameOfStep(step)}) still runs. Wait for its end, or end it with ovid work`;
}

export function rewind(run: Run, ctx: RunContext, divergence: Divergence): void {
  for (let step = divergence.steps; step < run.steps.length; step++) stopStep(run, ctx, step);
  ctx.append(["rewound", nowOf(ctx), divergence]);
}

/**
 * Whether the code first differs from the history at a child whose start was refused. That child
 * never ran, so the run can be rewound without an operator.
 */
export function isAtRefusedChild(run: Run, divergence: Divergence): boolean {
  return validateRewind(run, divergence) === undefined &&
    run.history.some((event) => event[0] === "refused" && event[2] === divergence.steps);
}
