// Runs scripted steps, for the fixed cases and for liveness checks after the faults. A script is a
// generator of conditions, each of which must become true within a time limit.

import type { World } from "../world/world.ts";
import { RunFailure, timedOut } from "../world/failure.ts";

/** A condition that must become true within `withinMs` of virtual time. */
export interface AwaitedCondition {
  readonly what: string;
  readonly withinMs: number;
  readonly reached: () => boolean;
}

/** A script, which resumes when the condition that it has yielded becomes true. */
export type ScenarioScript = Generator<AwaitedCondition, void, void>;

/**
 * Runs the steps, polling each one's condition every `everyMs` of virtual time.
 *
 * @returns A function that tells whether all steps are done.
 */
export function runSteps(world: World, everyMs: number, steps: ScenarioScript): () => boolean {
  let ended = false;
  const next = () => {
    const { value: awaited } = steps.next();
    ended = awaited === undefined;
    if (awaited === undefined) return;
    const endMs = world.now + awaited.withinMs;
    const poll = () => {
      if (awaited.reached()) return next();
      if (world.now >= endMs) throw late(awaited);
      world.at(world.now + everyMs, poll);
    };
    poll();
  };
  world.at(0, next);
  return () => ended;
}

/** The failure for a condition that has not become true in time. */
export function late({ what, withinMs }: AwaitedCondition): RunFailure {
  return new RunFailure("liveness", timedOut(withinMs, what));
}
