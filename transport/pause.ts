// A wait that can be cut short, so that closing leaves no timer behind.
//
// `pause(0)` lets sockets be read and timers fire during long work, and takes about 2 ms. One turn
// of the event loop is not enough: while Deno is busy, it polls the system only every 61st turn.

import { type Clock, systemClock } from "./clock.ts";

/** Resolves after `ms`, or at once when `signal` aborts; never rejects. */
export function pause(ms: number, signal?: AbortSignal, clock: Clock = systemClock): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const finish = () => {
      timer.stop();
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const timer = clock.startTimer(ms, finish);
    signal?.addEventListener("abort", finish);
  });
}
