// The invocations and returns that a search has not placed yet, as a circular linked list. The
// search removes steps from it, and restores them when it backtracks.

import { nowhere, type SearchCall } from "./part.ts";

/**
 * Events are identified by their place in time order. The sentinel `end` is before the first and
 * after the last.
 */
export class EventRing {
  readonly end: number;
  readonly #following: Int32Array;
  readonly #preceding: Int32Array;
  readonly #stepAt: Int32Array;

  constructor(steps: readonly SearchCall[], places: number) {
    this.end = places;
    this.#following = new Int32Array(places + 1);
    this.#preceding = new Int32Array(places + 1);
    this.#stepAt = new Int32Array(places + 1).fill(nowhere);
    steps.forEach((step, index) => {
      if (!step.answered) return;
      this.#stepAt[step.invokedAt] = index;
      this.#stepAt[step.returnedAt] = index;
    });
    let last = this.end;
    for (let place = 0; place <= this.end; place++) {
      if (place < this.end && this.stepAt(place) === nowhere) continue;
      this.#join(last, place);
      last = place;
    }
  }

  /** The next place in the list; for `end`, the first one. */
  after(place: number): number {
    return this.#following[place] ?? this.end;
  }

  /** The number of the step that is invoked or returns here. */
  stepAt(place: number): number {
    return this.#stepAt[place] ?? nowhere;
  }

  /** Removes a step's two events. An iteration that is at its invocation can still continue. */
  remove({ invokedAt, returnedAt }: SearchCall): void {
    for (const place of [returnedAt, invokedAt]) {
      this.#join(this.#preceding[place] ?? this.end, this.after(place));
    }
  }

  /** Puts back the step that was removed last. */
  restore({ invokedAt, returnedAt }: SearchCall): void {
    for (const place of [invokedAt, returnedAt]) {
      this.#following[this.#preceding[place] ?? this.end] = place;
      this.#preceding[this.after(place)] = place;
    }
  }

  #join(preceding: number, following: number): void {
    this.#following[preceding] = following;
    this.#preceding[following] = preceding;
  }
}
