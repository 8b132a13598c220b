// Finds the steps that an undo may have undone. A repair gives the code their old results, so the
// run could end as done without their effects. Ovid cannot tell which step an undo is for, so the
// operator must name each of them.

import type { Workflow } from "./flow.ts";
import { mayFail, preview } from "./preview.ts";
import type { RepairPlan } from "./repair_plan.ts";
import { nameOfStep, type SetAsideStep } from "./run.ts";
import { isUnnamed, matters } from "./set_aside.ts";

export interface UndoneSteps {
  /** The ids of the steps that have run, and that the code takes if a step of the repair fails. */
  readonly undos: readonly number[];
  /** The ids of the unnamed steps that had succeeded before one of those. */
  readonly earlier: readonly number[];
}

/** Whether a step has an effect outside the run. Waits, lists and counts have none. */
const acts = ({ kind }: Pick<SetAsideStep, "kind">): boolean =>
  kind === "run" || kind === "ask" || kind === "child";

const hasEffect = (step: SetAsideStep): boolean => acts(step) && matters(step);

const isStanding = (step: SetAsideStep | undefined): boolean =>
  step?.end?.[0] === "done" && hasEffect(step) && isUnnamed(step);

/**
 * Lets the first new or redone step after the standing ones fail. If the code then takes no step
 * that has already run, no undo has been for the standing ones.
 */
export function findUndone(workflow: Workflow, key: string, plan: RepairPlan): UndoneSteps {
  const requests = [...plan.preview.certain, ...plan.preview.later];
  const fallible = requests.filter((each) => mayFail(each) && acts(each.command));
  const standing = requests.filter(({ number, earlier }) =>
    isStanding(earlier) && number < (fallible.at(-1)?.number ?? -1)
  );
  const next = fallible.find(({ number }) => number > (standing.at(-1)?.number ?? Infinity));
  if (next === undefined) return { undos: [], earlier: [] };
  const failed = preview(workflow, plan.run, key, plan.matching, { failing: next.number });
  const taken = failed.later.filter(({ number }) => number > next.number);
  // An undo has other arguments now if they contain the time, or a result that is made up.
  const names = new Set(
    taken.flatMap(({ command, earlier }) => earlier ? [] : nameOfStep(command)),
  );
  // A step that only the path without a failure takes is no undo, even if it has the name of one.
  const onward = new Set(requests.map(({ earlier }) => earlier?.id));
  const undos = [
    ...taken.flatMap(({ earlier }) => earlier ?? []),
    ...failed.unmatched.filter((step) => names.has(nameOfStep(step)) && !onward.has(step.id)),
  ].filter((step) => hasEffect(step) && (step.verdict === "keep" || step.verdict === "redo"));
  const lastUndoAt = undos.reduce((at, { since }) => Math.max(at, since), -Infinity);
  return {
    undos: undos.map(({ id }) => id),
    earlier: standing.flatMap(({ earlier }) =>
      earlier?.end !== undefined && earlier.end[1] <= lastUndoAt ? earlier.id : []
    ),
  };
}
