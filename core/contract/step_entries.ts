// How the steps of a workflow appear in its timeline. The runner writes these words and the console
// reads them, so both take them from here.

import type { TimelineEntry } from "./timeline.ts";

/** The kinds of step. The name of a step's entry begins with its kind. */
export const stepKinds = [
  "run",
  "sleep",
  "signal",
  "ask",
  "child",
  "list",
  "count",
  "countBy",
  "sum",
] as const;

/** @internal */
export type StepKind = typeof stepKinds[number];

const stepOutcomes = ["done", "failed", "cancelled", "timed out"] as const;

/** @internal */
export type StepOutcome = typeof stepOutcomes[number];

/** The status of a step's entry. An open step has no outcome. */
export const statusOfStep = (outcome: StepOutcome | undefined): string => outcome ?? "waiting";

/** The status of a step that a repair has set aside, and may since have redone. */
export function statusOfSetAside(
  outcome: StepOutcome | undefined,
  { isUnderWay, isRedone }: { readonly isUnderWay: boolean; readonly isRedone: boolean },
): string {
  const before = outcome ?? (isUnderWay ? "under way" : "stopped");
  return `${before}, ${isRedone ? "redone" : "set aside"}`;
}

/** The entry of a run that has been cancelled, and has not ended yet. */
export const pendingCancel = { name: "cancel", status: "pending" } as const;

export const isPendingCancel = ({ name, status }: TimelineEntry): boolean =>
  name === pendingCancel.name && status === pendingCancel.status;

const repairableStatuses: ReadonlySet<string> = new Set(
  [undefined, ...stepOutcomes].flatMap((outcome) => [
    statusOfStep(outcome),
    statusOfSetAside(outcome, { isUnderWay: true, isRedone: false }),
    statusOfSetAside(outcome, { isUnderWay: false, isRedone: false }),
  ]),
);

/**
 * Whether a timeline entry is a step that a repair can keep or redo. Notices, redone steps and the
 * run's end are not.
 */
export function isRepairableStep(
  { name, status }: Pick<TimelineEntry, "name" | "status">,
): boolean {
  const [firstWord] = name.split(" ", 1);
  return stepKinds.some((kind) => kind === firstWord) && repairableStatuses.has(status);
}
