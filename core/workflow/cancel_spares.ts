// Decides how much a run's cancel spares of a task that has met a failure. Ovid cannot see where a
// `catch` block ends, and code that has handled a failure must still be cancelled. So a preview
// tells whether the run is about to fail anyway, and the answer is stored with the cancel.

import type { RunContext } from "./context.ts";
import type { Workflow } from "./flow.ts";
import { preview } from "./preview.ts";
import type { Run } from "./run.ts";

/** Stores what a cancel spares, which the code has yet to get. */
export function decideSpared(workflow: Workflow, run: Run, ctx: RunContext): void {
  const history = run.history.filter(([kind], at) => kind !== "cancel" || at < run.handled);
  const uncancelled = {
    ...run,
    history,
    ...run.repair && { repair: { ...run.repair, cancels: [] } },
  };
  const matching = { loose: new Set<number>(), restarted: new Set<number>() };
  const { trouble, throws } = preview(workflow, uncancelled, ctx.key, matching, "toEnd");
  // The code of a stuck run tells nothing. Its fix decides again, unless that needs a repair.
  const spared = throws || trouble !== undefined ? "undo" : "step";
  if (spared !== run.spared) ctx.append(["spared", spared]);
}

/** Whether a run has a cancel of format 8 that came while it was stuck. */
export const hasWaitingCancel = ({ spared, history, handled }: Run): boolean =>
  spared !== undefined && history.findLastIndex(([kind]) => kind === "cancel") >= handled;
