// The clock of links, boxes and clients. It is injected, so that tests can control the time.

import { startTimer, stopTimer } from "./timer.ts";

/** A timer of a {@linkcode Clock}. */
export interface ClockTimer {
  /** Stops the timer. Does nothing if it has gone off or was stopped. */
  stop(): void;
}

/** A source of time and of timers. */
export interface Clock {
  /** Monotonic time in milliseconds, as `performance.now()`. It is never negative. */
  now(): number;
  /** Milliseconds since 1970, as `Date.now()`. This time may jump. */
  wallNow(): number;
  /** Calls `act` once, after `ms` milliseconds or a little later, and never before this call returns. */
  startTimer(ms: number, act: () => void): ClockTimer;
}

/** Real time. A running timer keeps the process alive. */
export const systemClock: Clock = {
  now: () => performance.now(),
  wallNow: () => Date.now(),
  startTimer(ms: number, act: () => void): ClockTimer {
    const timer = startTimer(ms, act);
    return { stop: () => stopTimer(timer) };
  },
};
