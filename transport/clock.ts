// The clock of links, boxes and clients. It is injected, so that tests can control the time.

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

/** The longest delay of `setTimeout`, which fires at once for a longer one. */
const delayMsMax = 2 ** 31 - 1;

/** Real time. A running timer keeps the process alive. */
export const systemClock: Clock = {
  now: () => performance.now(),
  wallNow: () => Date.now(),
  startTimer(ms: number, act: () => void): ClockTimer {
    if (ms > delayMsMax) {
      let part: ClockTimer = systemClock.startTimer(delayMsMax, () => {
        part = systemClock.startTimer(ms - delayMsMax, act);
      });
      return { stop: () => part.stop() };
    }
    // `setTimeout` rounds down, and prints a warning for NaN or a negative delay.
    const timer = setTimeout(act, ms > 0 ? Math.ceil(ms) : 0);
    return { stop: () => clearTimeout(timer) };
  },
};
