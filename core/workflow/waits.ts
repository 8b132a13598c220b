// Gives each wait a place among the steps of its run. A repair finds the wait again by that place.

import { weakField } from "../data/weak_field.ts";
import type { Run, RunStep, WaitPosition } from "./run.ts";
import type { StepCommand } from "./tasks.ts";

/** A sleep or a wait for a signal that the code has begun. All numbers are those of steps. */
export interface BegunWait {
  readonly number: number;
  readonly command: StepCommand;
  /** The step that its task ended last; or -1. */
  readonly previous: number;
  /** A step that began together with it, as in a race. */
  readonly rival?: number | undefined;
  /** The run's clock when it began. */
  readonly at: number;
}

/**
 * Finds the rival of each wait among its two neighbours. A sleep may have a wait for a signal as
 * its rival, so the sleeps come last.
 *
 * @param kindOf The kind of a step that began together with these; undefined for any other.
 */
export function withRivals(
  waits: readonly BegunWait[],
  kindOf: (step: number) => RunStep["kind"] | undefined,
): BegunWait[] {
  const isSleep = ({ command }: BegunWait) => Number(command.kind === "sleep");
  return waits.toSorted((a, b) => isSleep(a) - isSleep(b)).map((wait) => {
    const { number, command } = wait;
    const others = [undefined, "sleep", command.kind];
    const rival = [number - 1, number + 1].find((step) => !others.includes(kindOf(step)));
    return { ...wait, rival };
  });
}

export function placeOf(
  { previous, rival }: BegunWait,
  idOf: (step: number) => number,
): WaitPosition {
  return rival === undefined ? [idOf(previous)] : [idOf(previous), idOf(rival)];
}

/** For a run's list of steps, its waits by the id of the step that they follow. */
const followers = weakField<{ count: number; waits: Map<number | undefined, RunStep[]> }>();

/**
 * Whether the record shows that the wait for a signal with this id was followed by the same wait
 * alone, as when the code skips a signal.
 */
export function isRepeatedWait(
  { steps, repair }: Readonly<Run>,
  id: number,
  name: string,
): boolean {
  let known = followers.get(steps);
  if (known?.count !== steps.length) {
    const setAside = repair?.steps.filter(({ verdict }) => verdict !== "redone") ?? [];
    const waits = Map.groupBy([...steps, ...setAside], ({ place }) => place?.[0]);
    followers.set(steps, known = { count: steps.length, waits });
  }
  const [next, other] = known.waits.get(id) ?? [];
  return next?.name === name && next.place?.length === 1 && other === undefined;
}
