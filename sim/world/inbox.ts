// What waits for a simulated box while it is slow or paused.

import type { Append } from "../../core/messages/envelope.ts";
import { OvidError } from "../../core/error.ts";

/** How many events may wait for a box. */
const waitingMax = 200_000;

/** Records of this many characters take a slow box as long as a step. */
const stepLength = 500;

/** The events that wait for a box, in order of arrival. */
export class Inbox {
  /** How long each step takes. */
  stepUs = 0;
  #isPaused = false;
  #busyUntilUs = 0;
  #events: (() => void)[] = [];
  readonly #time: { readonly nowUs: number };
  readonly #callBack: (atUs: number) => void;

  /** @param callBack Calls {@linkcode Inbox.catchUp} at that time. */
  constructor(time: { readonly nowUs: number }, callBack: (atUs: number) => void) {
    this.#time = time;
    this.#callBack = callBack;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether an event that arrives now has to wait. */
  get waits(): boolean {
    return this.#isPaused || this.#events.length > 0 || this.#busyUntilUs > this.#time.nowUs;
  }

  /** A step begins now. A slow box is busy until it ends, which takes longer if it appends much. */
  beginStep(appends: readonly Append[]): void {
    if (this.stepUs === 0) return;
    const length = appends.reduce((length, { record }) => length + record.length, 0);
    this.#busyUntilUs = this.#time.nowUs + this.stepUs * (1 + Math.floor(length / stepLength));
  }

  /** The step that has just begun takes this much longer. */
  prolong(us: number): void {
    if (us > 0) this.#busyUntilUs = Math.max(this.#busyUntilUs, this.#time.nowUs) + us;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.catchUp();
  }

  /** Defers an event until the box continues. */
  defer(event: () => void): void {
    if (this.#events.length >= waitingMax) {
      throw new OvidError(
        "sim.liveness",
        `Cannot simulate more: ${waitingMax} events wait for a box`,
      );
    }
    this.#events.push(event);
    // The first event behind a slow step schedules the catch-up; the others follow it.
    if (!this.#isPaused && this.#events.length === 1) this.#continueLater();
  }

  /** Handles the waiting events in order, as long as the box is not busy. */
  catchUp(): void {
    while (!this.#isPaused && this.#busyUntilUs <= this.#time.nowUs) {
      const event = this.#events.shift();
      if (event === undefined) return;
      event();
    }
    if (!this.#isPaused && this.#events.length > 0) this.#continueLater();
  }

  /** The box is down, neither busy nor paused. Returns the waiting events, which will find it down. */
  clear(): readonly (() => void)[] {
    this.#isPaused = false;
    this.#busyUntilUs = 0;
    return this.#events.splice(0);
  }

  #continueLater(): void {
    this.#callBack(Math.max(this.#busyUntilUs, this.#time.nowUs));
  }
}
