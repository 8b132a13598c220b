// The rewind of formats 5 and 6. It sets aside the steps from the first that the code does not
// repeat. If the code later asks for an equal step, that step gets the stored result as a new event.

import { copyJson } from "../../data/data.ts";
import { assert } from "../../error.ts";
import { isStepEnd, type Run, type RunEvent, type RunStep, type StepEnd } from "../run.ts";
import type { Divergence } from "../stuck.ts";

/** Applies the record `rewound`. */
export function applyRewind(run: Run, { events, steps }: Divergence): void {
  const isKept = (event: RunEvent) => !isStepEnd(event) || event[2] < steps;
  const ends = new Map(run.history.filter(isStepEnd).map((event) => [event[2], event]));
  run.steps.splice(steps).forEach((step, index) => {
    assert(!step.work, "no step is set aside while its work is pending");
    const event = ends.get(steps + index);
    // Neither has a result to reuse: a signal stays in the history, and a refused child never ran.
    if (step.kind === "signal" || event?.[0] === "refused") return;
    (run.setAside ??= []).push({ step, ...event && { event } });
  });
  run.handled = run.history.slice(0, Math.min(events, run.handled)).filter(isKept).length;
  run.history = run.history.filter(isKept);
}

/** The index of an equal step that a rewind has removed, and whose result can be reused; or -1. */
export function findRewound(
  { setAside = [] }: Run,
  { kind, name, digest }: Pick<RunStep, "kind" | "name" | "digest">,
  begun: readonly RunStep[],
): number {
  return setAside.findIndex(({ step, isReused }, index) =>
    !isReused && step.digest === digest && step.kind === kind && step.name === name &&
    step.end?.[0] !== "cancelled" && !begun.some(({ reuses }) => reuses === index)
  );
}

/** Marks the removed steps that the run's latest `steps` stand for, and returns their new ends. */
export function reuseRewound(run: Run, steps: readonly RunStep[], at: number): StepEnd[] {
  return steps.flatMap(({ reuses = -1 }, index) => {
    const earlier = run.setAside?.[reuses];
    if (earlier === undefined) return [];
    earlier.isReused = true;
    const [kind, , , ...result] = earlier.event ?? [];
    const step = run.steps.length - steps.length + index;
    return kind === undefined ? [] : [[kind, at, step, ...copyJson(result)] as StepEnd];
  });
}
