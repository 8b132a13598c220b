// The time budget: how long handlers may run before their box must return to the event loop to
// serve its sockets and its disk. One budget spans several steps, since a box can take many without
// yielding. The driver supplies the clock and renews the budget, so the host stays pure.
//
// Time in which the thread waited for a processor is refunded. Otherwise a box on a busy machine
// would cut its batches short, and pay for more commits just when it can least afford them.

import { bulkGrace } from "../messages/bulk.ts";
import { type Backpressure, noBackpressure } from "./backpressure.ts";
import { SweepPace } from "./sweep_pace.ts";

/** How long handlers may run between two renewals of the budget. The last handler may overrun. */
export const budgetMs = 16;

/** The time slice of one agent while other agents have work waiting. */
export const turnMs = 2;

/**
 * The most time that is refunded between two renewals. This plus `budgetMs` stays below the default
 * election timeout.
 */
export const refundMsMax = 64;

/**
 * How long a backlog must last for the box to count as saturated; a shorter one is only a burst. A
 * starved box also counts as saturated for this long.
 */
const saturatedMs = 60;

/**
 * A box counts as starved if its thread has waited for a processor for `share` of a sampling
 * interval, which lasts at least `sampleMs`.
 */
const starvation = { share: 2 / 3, sampleMs: 50 };

/** About how many characters of messages a box encodes and sends in a millisecond. */
const charactersPerMs = 100_000;

/**
 * The clock of a budget, with the operating system's scheduling delays if they are known.
 *
 * @internal
 */
export interface BudgetClock {
  now(): number;
  /**
   * How long the thread has waited for a processor since the last call. Called only when the step's
   * time has run out.
   */
  runDelayMs?(now: number): number;
  /** The share of the time since the last call in which the thread has waited for a processor. */
  runDelayShare?(now: number): number;
}

/**
 * The time budget of a box. The box's host shares it with the inner hosts in which executors run
 * replicated agents.
 *
 * @internal
 */
export class Budget {
  readonly backpressure: Backpressure;
  readonly sweeps: SweepPace;
  readonly #clock: BudgetClock;
  #leftMs = budgetMs;
  #refundedMs = 0;
  /** When a sample last found the box starved of processor time. */
  #starvedAt = -Infinity;
  #sampledAt = -Infinity;
  /**
   * When the current step first called `hasTime`. Undefined until then, so a step that runs only
   * Ovid's own protocols never reads the clock.
   */
  #begunAt: number | undefined;
  #endsAt = 0;
  /**
   * Whether the step was out of time even after a refund. No further refund is tried in this step,
   * since each costs a system call.
   */
  #isStepOver = false;
  /** Since when every step has ended with a backlog; infinite if the last step left none. */
  #behindSince = Infinity;

  constructor(clock: BudgetClock, backpressure: Backpressure = noBackpressure) {
    this.backpressure = backpressure;
    this.sweeps = new SweepPace(clock);
    this.#clock = clock;
  }

  /** The time left until the next renewal; 0 while the disk is behind, so that no handler runs. */
  get leftMs(): number {
    return this.backpressure.isDiskBehind("agents") ? 0 : this.#leftMs;
  }

  /**
   * Whether the driver should schedule a renewal. True once a quarter of the budget is used, so
   * that a box which keeps up never has to wait for the renewal.
   */
  get needsRenewal(): boolean {
    return this.#leftMs - this.#refundedMs < budgetMs * 0.75;
  }

  /**
   * Whether the box is overloaded: it has a lasting backlog, or was just starved of processor time.
   */
  isSaturated(now: number): boolean {
    return now - this.#behindSince >= saturatedMs || now - this.#starvedAt < saturatedMs;
  }

  /** Records at the end of a step whether runnable work was left over for lack of time. */
  noteBacklog(hasWork: boolean, now: number): void {
    this.#behindSince = hasWork ? Math.min(this.#behindSince, now) : Infinity;
  }

  /**
   * Whether another handler may begin in this step. Backpressure from the disk is checked only
   * before the first handler, since the step's records reach the disk only after the step.
   */
  hasTime(): boolean {
    if ((this.#begunAt === undefined ? this.leftMs : this.#leftMs) <= 0) return false;
    if (this.#begunAt !== undefined) {
      const now = this.#clock.now();
      if (now >= this.#endsAt) this.#refund(now, this.#begunAt);
      return now < this.#endsAt;
    }
    this.#begunAt = this.#clock.now();
    this.#endsAt = this.#begunAt + this.#leftMs;
    this.#isStepOver = false;
    return true;
  }

  /** Extends the step by the time that the thread has spent waiting for a processor. */
  #refund(now: number, begunAt: number): void {
    if (this.#isStepOver) return;
    const spentMs = budgetMs - this.#leftMs + now - begunAt;
    const delayMs = this.#clock.runDelayMs?.(now) ?? 0;
    const ms = Math.min(delayMs, spentMs, refundMsMax - this.#refundedMs);
    this.#refundedMs += ms;
    this.#leftMs += ms;
    this.#endsAt += ms;
    this.#isStepOver = now >= this.#endsAt;
  }

  /**
   * Charges the budget in advance for encoding and sending messages of this length, which happens
   * after the step. Short messages are not charged.
   */
  chargeMail(length: number): void {
    if (length < charactersPerMs / 25) return;
    if (length >= bulkGrace.length) this.backpressure.warnOfBulk?.();
    const ms = Math.min(length / charactersPerMs, Math.max(0, this.#leftMs));
    this.#leftMs -= ms;
    this.#endsAt -= ms;
  }

  /** Limits the rest of the step to one time slice, `turnMs`. */
  beginTurn(): void {
    this.#endsAt = Math.min(this.#endsAt, this.#clock.now() + turnMs);
  }

  endStep(): void {
    if (this.#begunAt === undefined) return;
    const now = this.#clock.now();
    if (now >= this.#endsAt) this.#refund(now, this.#begunAt);
    this.#leftMs -= now - this.#begunAt;
    this.#begunAt = undefined;
    if (now < this.#sampledAt + starvation.sampleMs) return;
    this.#sampledAt = now;
    if ((this.#clock.runDelayShare?.(now) ?? 0) >= starvation.share) this.#starvedAt = now;
  }

  /** Resets the budget. The driver calls this once the box has served its sockets and its disk. */
  renew(): void {
    this.#leftMs = budgetMs;
    this.#refundedMs = 0;
    this.#begunAt = undefined;
  }
}
