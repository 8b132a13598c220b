// The stamp of a run (../contract/stamp.ts), and the check of a repair, a cancel or a deletion
// against it. Its three parts name ever more of the state: the status, the course that the steps
// have taken, and the run itself. Many runs share the first two, so those can serve a batch.

import { blankStamp, isCurrent, partsOfStamp, stampPartOf } from "../contract/stamp.ts";
import { isWait, type Run, type SetAsideStep } from "./run.ts";
import { listedSteps } from "./set_aside.ts";

/** The course of a run that has failed or become stuck, and that nothing has changed since. */
const untouched = "0";

export function stampOf(run: Run): string {
  const { status, since, startedAt, beginning, repair, isCancelled } = run;
  const steps = listedSteps(run) as SetAsideStep[];
  const outcomes = steps.map(({ kind, name, end, verdict }) => [kind, name, end?.[0], verdict]);
  const course = isUntouched(run)
    ? untouched
    : stampPartOf([outcomes, repair !== undefined, isCancelled]);
  // Each repair raises `firstOrder`, and each start or restart draws a seed. Attempts do not count:
  // a step that keeps failing stays in the same state.
  const own = [since, startedAt, beginning?.seed, repair?.firstOrder, isCancelled, outcomes];
  return `${status}-${course}-${stampPartOf([own, steps.map((step) => step.since)])}`;
}

export function isUntouched({ status, since, steps, repair }: Run): boolean {
  if (repair !== undefined || (status !== "failed" && status !== "stuck")) return false;
  return steps.every((step) => isWait(step) || (step.end?.[1] ?? since) <= since);
}

/** Whether a stamp says more of a run than its status. */
export const namesCourse = (stamp: string): boolean => partsOfStamp(stamp).length > 1;

/** The stamp for all runs whose steps have taken the same course; undefined if they need none. */
export function sharedStampOf(stamp: string): string | undefined {
  const [status, course = untouched] = partsOfStamp(stamp);
  return course === untouched ? undefined : `${status}-${course}`;
}

/** Why an action with this stamp is refused; undefined if the run is in the state that it names. */
export function validateStamp(run: Run, stamp: string): string | undefined {
  if (isCurrent(stamp, stampOf(run))) return undefined;
  return run.status === "unknown"
    ? "it has been deleted since you looked at it"
    : `it has moved on since you looked at it, and is now ${run.status}. Look at it again`;
}

/** Like {@linkcode validateStamp}, for a cancel or a deletion. A program sends those without a stamp. */
export function validateEnding(run: Run, stamp: unknown): string | undefined {
  if (typeof stamp !== "string") return undefined;
  if (stamp !== blankStamp || run.repair === undefined) {
    const change = validateStamp(run, stamp);
    // The steps of a run may change faster than anyone can look at them.
    const wasRunning = run.status === "running" && partsOfStamp(stamp)[0] === "running";
    return change !== undefined && wasRunning
      ? `${change}. To act at whichever step it is, use ovid send with "stamp":"running"`
      : change;
  }
  const field = `"stamp":"${stampOf(run)}"`;
  return `a repair has changed it, and it is now ${run.status}. If you still mean it, add ${field}`;
}
