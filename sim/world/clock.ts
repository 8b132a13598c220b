// The clock of a simulated box. It drifts from the true time of the world.

import { type Random, randomInteger } from "../../core/random.ts";

// A thousand seconds, far more than any run lasts, so that the clocks of two boxes never agree by
// luck.
const originUsMax = 1_000_000_000;

/**
 * The time of day at which a world begins by default: 2025-06-02, 09:00 UTC. A Gobby store that is
 * created before 2026 counts its revisions from 0, which Gobby's checker expects.
 */
export const firstWallMs = 1_748_854_800_000;

/** How far the wall clock of a box is ahead or behind at first. Drift and jumps add to that. */
export const skewUsMax = 50_000;

/** By how much a clock may be too fast or too slow, in millionths. */
export const driftPpmMax = 500_000;

/**
 * No clock of a running machine is this slow. A slower one stands for a machine that is suspended
 * now and then: its wall clock includes the time that the monotonic one has lost.
 */
const suspendedPpm = -200_000;

/** The drift of a clock that stands still: that of a machine which is suspended all the time. */
export const standstillPpm = -1_000_000;

/**
 * Monotonic milliseconds since a moment drawn at each start of a box, as on a real machine. This
 * exposes agents that compare the times of two boxes, or of one box before and after a crash.
 */
export class Clock {
  /** The clock's reading at world time `#sinceUs`. It has run at its own rate since then. */
  #shownUs: number;
  #sinceUs: number;
  #driftPpm: number;
  /**
   * How far the wall clock was ahead of the monotonic one at `#sinceUs`. A suspension adds to it.
   */
  #aheadUs = 0;
  /** Whether `setWall` was called, so that the wall clock has not always measured time. */
  isWallSet: boolean = false;

  /**
   * Starts the clock of a box at a moment of the world.
   *
   * @param wallMs What its wall clock shows then; default: the same as the monotonic one.
   */
  constructor(random: Random, startUs: number, driftPpm = 0, wallMs?: number) {
    this.#shownUs = randomInteger(random, 0, originUsMax);
    if (wallMs !== undefined) this.#aheadUs = Math.round(1000 * wallMs) - this.#shownUs;
    this.#sinceUs = startUs;
    this.#driftPpm = driftPpm;
  }

  /** The monotonic time of the box at a moment of the world. */
  now(worldUs: number): number {
    return this.#showsUs(worldUs) / 1000;
  }

  /**
   * The time of day in whole milliseconds, as `Date.now()` gives it. It runs as the monotonic clock
   * does, and goes on while the machine is suspended.
   */
  wallNow(worldUs: number): number {
    return Math.floor((this.#showsUs(worldUs) + this.#aheadUs + this.#losesUs(worldUs)) / 1000);
  }

  /** The first moment of the world at which the clock shows `ms` or more. */
  reaches(ms: number): number {
    const missingUs = ms * 1000 - this.#shownUs;
    if (this.standsStill) return missingUs > 0 ? Infinity : this.#sinceUs;
    // Start early and count up, because the division rounds. A result that is one microsecond too
    // early would wake a box before its timer is due.
    let worldUs = this.#sinceUs - 2 +
      Math.floor(missingUs * 1_000_000 / (1_000_000 + this.#driftPpm));
    while (this.now(worldUs) < ms) worldUs++;
    return worldUs;
  }

  /**
   * The first moment of the world at which the wall clock shows `ms` or more, to the microsecond.
   */
  wallReaches(ms: number): number {
    const monotonicMs = (1000 * Math.ceil(ms) - this.#aheadUs) / 1000;
    if (this.#driftPpm > suspendedPpm) return this.reaches(monotonicMs);
    return this.#sinceUs + Math.round(1000 * monotonicMs - this.#shownUs);
  }

  /** Whether the clock's machine is suspended. */
  get standsStill(): boolean {
    return this.#driftPpm === standstillPpm;
  }

  /** Sets by how many millionths the clock is too fast or too slow from now on. */
  drift(worldUs: number, driftPpm: number): void {
    this.#jumpTo(worldUs, this.#showsUs(worldUs));
    this.#driftPpm = driftPpm;
  }

  /** Jumps forward; a monotonic clock never goes back. */
  jump(worldUs: number, byUs: number): void {
    this.#jumpTo(worldUs, this.#showsUs(worldUs) + byUs);
  }

  /** Sets the wall clock forward, or back if `byUs` is negative. */
  setWall(byUs: number): void {
    this.#aheadUs += byUs;
    this.isWallSet = true;
  }

  /** Advances the clock for `World.skip`, which does not advance the world's virtual time. */
  skip(worldUs: number, byUs: number): void {
    if (this.standsStill) this.#aheadUs += byUs;
    else this.jump(worldUs, byUs);
  }

  #losesUs(worldUs: number): number {
    if (this.#driftPpm > suspendedPpm) return 0;
    return worldUs - this.#sinceUs + this.#shownUs - this.#showsUs(worldUs);
  }

  #jumpTo(worldUs: number, shownUs: number): void {
    this.#aheadUs += this.#losesUs(worldUs);
    this.#shownUs = shownUs;
    this.#sinceUs = worldUs;
  }

  #showsUs(worldUs: number): number {
    const passedUs = worldUs - this.#sinceUs;
    if (this.#driftPpm === 0) return this.#shownUs + passedUs;
    return this.#shownUs + passedUs + Math.floor(passedUs * this.#driftPpm / 1_000_000);
  }
}
