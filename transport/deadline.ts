// A time limit that is cheap to move. A busy connection moves its own with every request, so the timer behind it is left
// running, and looks at the limit when it goes off.

import { startTimer, stopTimer, type Timer } from "./timer.ts";

export class Deadline {
  readonly #passed: () => void;
  #at = Infinity;
  #timer: Timer | undefined;
  #timerAt = Infinity;

  constructor(passed: () => void) {
    this.#passed = passed;
  }

  /** Moves the limit to `ms` from now. */
  set(ms: number): void {
    this.#at = performance.now() + ms;
    if (this.#at < this.#timerAt) this.#wind();
  }

  /** Lifts the limit. */
  clear(): void {
    this.#at = Infinity;
  }

  /** Lifts the limit, and leaves no timer behind. */
  close(): void {
    this.clear();
    this.#wind();
  }

  #wind(): void {
    stopTimer(this.#timer);
    this.#timerAt = this.#at;
    if (this.#at === Infinity) return;
    this.#timer = startTimer(this.#at - performance.now(), () => {
      if (this.#at > this.#timerAt) return this.#wind();
      this.close();
      this.#passed();
    });
  }
}
