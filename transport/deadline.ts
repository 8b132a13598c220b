// A deadline that is cheap to move. A busy connection moves its deadline with every request, so the
// timer is left running, and checks the deadline when it fires.

import { type Clock, type ClockTimer, systemClock } from "./clock.ts";

export class DeadlineTimer {
  readonly #onPassed: () => void;
  readonly #clock: Clock;
  #at = Infinity;
  #timer: ClockTimer | undefined;
  #timerAt = Infinity;

  constructor(passed: () => void, clock: Clock = systemClock) {
    this.#clock = clock;
    this.#onPassed = passed;
  }

  /** Moves the deadline to `ms` from now. */
  set(ms: number): void {
    this.#at = this.#clock.now() + ms;
    if (this.#at < this.#timerAt) this.#restartTimer();
  }

  /** Clears the deadline. */
  clear(): void {
    this.#at = Infinity;
  }

  /** Clears the deadline, and stops the timer. */
  close(): void {
    this.clear();
    this.#restartTimer();
  }

  #restartTimer(): void {
    this.#timer?.stop();
    this.#timerAt = this.#at;
    if (this.#at === Infinity) return;
    this.#timer = this.#clock.startTimer(this.#at - this.#clock.now(), () => {
      if (this.#at > this.#timerAt) return this.#restartTimer();
      this.close();
      this.#onPassed();
    });
  }
}
