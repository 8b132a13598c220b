// The one wake-up of a box, for the next timer of its agents. Real boxes and simulated boxes run this code.

import type { Batch } from "../messages/envelope.ts";

/** The time in which a driver sets wake-ups: the box's own milliseconds, or the microseconds of a simulated world. */
export interface WakeUpClock {
  now(): number;
  /** When the box's own clock shows `ms`. */
  reaches(ms: number): number;
  /** Calls {@linkcode WakeUp.ring} at that time. */
  setWakeUp(at: number): void;
  /** A wake-up that would ring this much too early is moved. Default: none is, for a driver that cannot cancel one. */
  readonly earlyMax?: number;
}

/** When a box takes its next step without an input. */
export class WakeUp {
  readonly #clock: WakeUpClock;
  /** When the next step is due, and the earliest wake-up that was set. */
  #dueAt = Infinity;
  #wakeUpAt = Infinity;
  /** When the next step is due by the clock of the box, if it waits for a timer. */
  #dueMs: number | undefined;

  constructor(clock: WakeUpClock) {
    this.#clock = clock;
  }

  /** Schedules the wake-up that the last step asked for. */
  arm({ busy, wakeAt }: Pick<Batch, "busy" | "wakeAt">): void {
    const before = this.#dueMs;
    this.#dueMs = busy ? undefined : wakeAt;
    if (busy) this.#dueAt = this.#clock.now();
    else if (wakeAt === undefined) this.#dueAt = Infinity;
    // Most steps leave the next timer as it is, so the clock need not be asked again.
    else if (wakeAt !== before) this.#dueAt = this.#clock.reaches(wakeAt);
    this.#setWakeUp();
  }

  /** The clock of the box has jumped, or runs at another rate. */
  clockChanged(): void {
    if (this.#dueMs !== undefined) this.#dueAt = this.#clock.reaches(this.#dueMs);
    this.#setWakeUp();
  }

  /** Handles the wake-up that was set for `at`, by default the last one that was set. Returns whether a step is due. */
  ring(at = this.#wakeUpAt): boolean {
    // An earlier wake-up has replaced this one.
    if (at !== this.#wakeUpAt) return false;
    this.#wakeUpAt = Infinity;
    if (this.#dueAt <= at) return true;
    this.#setWakeUp();
    return false;
  }

  // A wake-up that rings too early is set again: cheaper than a new one each time a timer is re-armed.
  #setWakeUp(): void {
    if (this.#dueAt >= this.#wakeUpAt && !this.#isFarTooEarly()) return;
    this.#wakeUpAt = Math.max(this.#dueAt, this.#clock.now());
    this.#clock.setWakeUp(this.#wakeUpAt);
  }

  #isFarTooEarly(): boolean {
    const { earlyMax = Infinity } = this.#clock;
    return this.#dueAt < Infinity && this.#dueAt > this.#wakeUpAt + earlyMax &&
      this.#wakeUpAt > this.#clock.now();
  }
}
