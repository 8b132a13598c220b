// Finds the kept steps whose results might go to the wrong call. A step with other arguments is known
// only by its name and its order, which tell nothing once the code has added, dropped or moved a
// call of that name. An operator must then pair the steps with the calls.

import { inputOf } from "./history.ts";
import { comparedMax, countEqual, type RequestedStep } from "./matcher.ts";
import type { ReplayPreview } from "./preview.ts";
import { isWait, nameOfStep, type SetAsideStep } from "./run.ts";
import { matters } from "./set_aside.ts";

/** The steps of one name that have no equal call, and the calls that have no equal step. */
export interface Unpaired {
  readonly steps: readonly SetAsideStep[];
  readonly calls: readonly RequestedStep[];
}

/** @param toEnd A preview that has gone to the end of the code. */
export function findUnpaired({ certain, later, unmatched }: ReplayPreview): Unpaired[] {
  const changed = [...certain, ...later].filter(({ command, earlier }) =>
    !isWait(command) &&
    (earlier === undefined || (earlier.call === undefined && earlier.digest !== command.digest))
  );
  const left = Map.groupBy(
    unmatched.filter((step) => step.call === undefined && matters(step)),
    nameOfStep,
  );
  return [...Map.groupBy(changed, ({ command }) => nameOfStep(command))].flatMap(
    ([name, calls]) => {
      const matched = calls.flatMap(({ earlier }) => earlier ?? []);
      const all = [...matched, ...left.get(name) ?? []];
      const isClear = matched.length === calls.length && all.length === calls.length &&
        !isCrossed(calls);
      const steps = all.filter(({ verdict }) => verdict !== "redo");
      return isClear || matched.length === 0 || steps.length === 0 ? [] : [{ steps, calls }];
    },
  );
}

const likeness = (step: SetAsideStep | undefined, { command }: RequestedStep): number =>
  countEqual(step?.input, inputOf(command));

/** Whether a step is more like another call than like its own. */
function isCrossed(calls: readonly RequestedStep[]): boolean {
  return calls.some((own, at) => {
    const least = likeness(own.earlier, own);
    return calls.slice(Math.max(0, at - comparedMax / 2), at + comparedMax / 2)
      .some((other) => likeness(own.earlier, other) > least);
  });
}

/** For each step, the one call that is most like it; undefined if the inputs leave any doubt. */
export function likeliestCalls({ steps, calls }: Unpaired): RequestedStep[] | undefined {
  if (steps.length > comparedMax) return undefined;
  const found = steps.flatMap((step) => {
    const byLikeness = Map.groupBy(calls, (call) => likeness(step, call));
    const most = Math.max(1, ...byLikeness.keys());
    const best = byLikeness.get(most) ?? [];
    return best.length === 1 ? best : [];
  });
  return new Set(found).size === steps.length ? found : undefined;
}
