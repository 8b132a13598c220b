// Splits long work into time slices, so that a box can answer its peers in between.

import { type Clock, systemClock } from "../transport/clock.ts";
import { pause } from "../transport/pause.ts";

/** The length of a time slice, in milliseconds. */
export const stretchMs = 10;

/** Resolves in the next turn of the event loop. Use `pause(0)` where sockets must be read. */
export function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/**
 * Returns a function to await between pieces of long work. It yields to pending events whenever a time slice is over.
 */
export function inStretches(clock: Clock = systemClock): () => Promise<void> {
  let until = clock.now() + stretchMs;
  return async () => {
    if (clock.now() < until) return;
    await pause(0);
    until = clock.now() + stretchMs;
  };
}

/** Runs a generator to its end, in time slices. */
export async function inTurns<T>(work: Generator<unknown, T>, clock?: Clock): Promise<T> {
  const rest = inStretches(clock);
  for (;;) {
    const { done, value } = work.next();
    if (done) return value;
    await rest();
  }
}
