// Carries out the plan by which a run goes on that was stuck, or has been repaired.

import type { RepairClock } from "../contract/repair_choices.ts";
import { decideSpared, hasWaitingCancel } from "./cancel_spares.ts";
import { nowOf, type RunContext } from "./context.ts";
import { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { matchingToFollow, needsPlan, planRepair } from "./repair_plan.ts";
import { stuckAtClock, stuckWithDoubts } from "./repair_words.ts";
import { logRepeats } from "./forced_repair.ts";
import type { Run } from "./run.ts";

/**
 * The execution by which a run goes on: `known` itself, unless the run needs a plan. Appends the
 * records of that plan.
 *
 * @throws {StuckError} if the run cannot go on.
 */
export function executionByPlan(
  workflow: Workflow,
  run: Run,
  ctx: RunContext,
  known: Execution,
  movesClock: boolean,
  clock: RepairClock | undefined,
): Execution {
  if (!movesClock && known.findTrouble() === undefined && !needsPlan(run, known)) {
    // The code has published these events before the repair.
    if (known.matcher?.isBehindPlan) known.events.length = 0;
    return known;
  }
  if (hasWaitingCancel(run)) decideSpared(workflow, run, ctx);
  const plan = planRepair(workflow, run, ctx.key, movesClock ? nowOf(ctx) : undefined, clock);
  const { preview, doubts, records } = plan;
  if (preview.trouble !== undefined) throw preview.trouble;
  if (doubts.size > 0) throw stuckWithDoubts(run, doubts);
  if (plan.paths !== undefined) throw stuckAtClock();
  for (const record of records) ctx.append(record);
  logRepeats(run, ctx, plan);
  const execution = new Execution(workflow, run, ctx.key, { matching: matchingToFollow(plan) });
  // The code has yet to come as far as before the repair, and has published its events then.
  if (preview.later.some(({ earlier }) => earlier !== undefined)) {
    execution.catchUp();
    execution.events.length = 0;
  }
  return execution;
}
