// The queue of events that wait for a simulated box while it is busy or paused.

import type { Append, Input } from "../../../core/messages/envelope.ts";
import { OvidError } from "../../../core/error.ts";
import { budgetMs } from "../../../core/host/budget.ts";

/** How many events may wait for a box. */
const waitingMax = 200_000;

/** On a slow box, appending this many characters of records takes as long as one more step. */
const stepLength = 500;

/** The events that wait for a box, in order of arrival. @internal */
export class BoxInbox {
  /** How long each step takes. */
  stepUs = 0;
  /**
   * Whether the box schedules as a real one does: all waiting inputs become one step, and steps
   * have a time budget. Otherwise each input is a step, which keeps the traces of protocols simple.
   * Set this before the box starts.
   */
  takesBatches = false;
  /** How long the handlers of the running step have taken. */
  spentUs = 0;
  /** Whether the last step has left work for a later one. */
  hasBacklog = false;
  #isGathering = false;
  /** The inputs that `catchUp` has collected for one step; undefined if no event needs a step. */
  #batch: Input[] | undefined;
  #isPaused = false;
  #isHalted = false;
  #busyUntilUs = 0;
  #events: (() => void)[] = [];
  readonly #time: { readonly nowUs: number };
  readonly #callBack: (atUs: number) => void;
  readonly #step: (inputs: readonly Input[]) => void;

  /** @param callBack Calls {@linkcode BoxInbox.catchUp} at that time. */
  constructor(
    time: { readonly nowUs: number },
    callBack: (atUs: number) => void,
    step: (inputs: readonly Input[]) => void,
  ) {
    this.#step = (inputs) => this.#isHalted ? undefined : step(inputs);
    this.#time = time;
    this.#callBack = callBack;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether an event that arrives now has to wait. */
  get waits(): boolean {
    return this.#isBusy || this.#events.length > 0;
  }

  /** Whether agents may have local messages that they have not handled yet. */
  get isBehind(): boolean {
    return this.hasBacklog || (this.takesBatches && !this.#isPaused && this.waits);
  }

  get #isBusy(): boolean {
    return this.#isPaused || this.#busyUntilUs > this.#time.nowUs;
  }

  /**
   * Begins a step. A slow box is busy until the step ends, and longer the more the step appends.
   */
  beginStep(appends: readonly Append[]): void {
    this.prolong(this.spentUs);
    this.spentUs = 0;
    if (this.stepUs === 0) return;
    const length = appends.reduce((length, { record }) => length + record.length, 0);
    this.stall(this.stepUs * (1 + Math.floor(length / stepLength)));
  }

  /** Makes the step that has just begun take `us` microseconds longer. */
  prolong(us: number): void {
    if (us > 0) this.#busyUntilUs = Math.max(this.#busyUntilUs, this.#time.nowUs) + us;
  }

  /** Keeps the box busy for at least this long from now. */
  stall(us: number): void {
    this.#busyUntilUs = Math.max(this.#busyUntilUs, this.#time.nowUs + us);
  }

  /** Uses up the step's time budget, so that the agents' remaining work waits for a later step. */
  spendBudget(): void {
    this.spentUs = 1000 * (budgetMs + 1);
  }

  /**
   * Steps the host with these inputs and its due timers, together with all other inputs that wait.
   */
  take(inputs: readonly Input[]): void {
    if (this.#isGathering) (this.#batch ??= []).push(...inputs);
    else if (this.takesBatches && this.#isBusy) this.defer(() => this.take(inputs));
    else this.#step(inputs);
  }

  /** Steps the host with the inputs that a catch-up has gathered so far. */
  flush(): void {
    const inputs = this.#batch;
    this.#batch = undefined;
    if (inputs !== undefined) this.#step(inputs);
  }

  /** Drops all inputs until the box goes down. The disk's work goes on. */
  halt(): void {
    this.#isHalted = true;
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
    this.#isGathering = this.takesBatches;
    while (!this.#isBusy && this.#events.length > 0) this.#events.shift()?.();
    this.#isGathering = false;
    this.flush();
    if (!this.#isPaused && this.#events.length > 0) this.#continueLater();
  }

  /** Resets the inbox when the box goes down. Returns the waiting events for the caller to run. */
  clear(): readonly (() => void)[] {
    this.#isPaused = this.#isHalted = false;
    this.#busyUntilUs = 0;
    this.#batch = undefined;
    this.hasBacklog = false;
    return this.#events.splice(0);
  }

  #continueLater(): void {
    this.#callBack(Math.max(this.#busyUntilUs, this.#time.nowUs));
  }
}
