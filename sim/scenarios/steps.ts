// The steps of exact cases, and of what must happen after the faults: generators of things that each have to come
// about in time.

import type { World } from "../world/world.ts";
import { RunFailure, timedOut } from "../world/failure.ts";

/** Something that has to come about within so many virtual milliseconds. */
export interface Awaited {
  readonly what: string;
  readonly withinMs: number;
  readonly reached: () => boolean;
}

/** Goes on whenever the last thing that it awaits has come about. */
export type Steps = Generator<Awaited, void, void>;

/**
 * Goes through the steps, and looks for what they await every so many virtual milliseconds.
 *
 * @returns Whether they have come to their end.
 */
export function runSteps(world: World, everyMs: number, steps: Steps): () => boolean {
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

/** The error for something that has not come about in time. */
export function late({ what, withinMs }: Awaited): RunFailure {
  return new RunFailure("liveness", timedOut(withinMs, what));
}
