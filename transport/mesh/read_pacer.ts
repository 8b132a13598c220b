// Limits how much client input a box parses before it serves its timers and other sockets again. A
// read from a full socket resolves at once, so large requests would otherwise monopolize the
// thread.

import { type Clock, type ClockTimer, systemClock } from "../clock.ts";

/** How many bytes all readers together may parse in one round, which lasts about 2 ms. */
export const roundBytes = 256 << 10;

/** Shorter reads never wait, unless they end a long message. */
const shortBytes = 1024;

/** Takes the length of a read. Returns a promise if its bytes must not be parsed yet. */
export type ReadThrottle = (bytes: number) => Promise<void> | undefined;

export class ReadPacer {
  readonly #clock: Clock;
  /** The paused reads, oldest first; at most one for each reader. */
  readonly #waiting: { readonly cost: number; readonly resume: () => void }[] = [];
  #leftBytes = roundBytes;
  #timer: ClockTimer | undefined;

  /** @param clock Default: real time, since only a real timer shows that sockets have been served. */
  constructor(clock: Clock = systemClock) {
    this.#clock = clock;
  }

  /** Adds a reader, which need not be removed later. */
  join(): ReadThrottle {
    let lastBytes = 0;
    return (bytes) => {
      // The last piece of a message may be short, and yet causes most of the work.
      const cost = Math.max(bytes, lastBytes);
      lastBytes = bytes;
      if (cost < shortBytes) return undefined;
      if (this.#leftBytes > 0) return void this.#spend(cost);
      return new Promise((resume) => this.#waiting.push({ cost, resume }));
    };
  }

  /** Ends the pacing, and resumes all paused readers. */
  close(): void {
    this.#timer?.stop();
    this.#beginRound(Infinity);
  }

  // Charges a read to the budget. The timer that refills the budget starts when half is used, so
  // readers at a moderate rate never wait.
  #spend(cost: number): void {
    this.#leftBytes -= cost;
    if (this.#leftBytes > roundBytes / 2) return;
    this.#timer ??= this.#clock.startTimer(0, () => this.#beginRound(roundBytes));
  }

  #beginRound(bytes: number): void {
    this.#timer = undefined;
    this.#leftBytes = bytes;
    for (let next; this.#leftBytes > 0 && (next = this.#waiting.shift());) {
      this.#spend(next.cost);
      next.resume();
    }
  }
}
