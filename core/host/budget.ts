// The time that agents may use before their box must serve its sockets and its disk again. It spans steps, since a box
// can take many without waiting in between. The driver supplies the clock and renews the budget, so the host stays pure.
//
// Time without a processor is refunded. Otherwise a box on a busy machine would cut its batches short, and pay for more
// commits just when it can least afford them.

import { bulkGrace } from "../messages/bulk.ts";
import { type Backpressure, noBackpressure } from "./backpressure.ts";

/** How long the handlers of agents may run between two renewals. The last one may run over. */
export const budgetMs = 16;

/** How long one agent goes on while others wait. */
export const turnMs = 2;

/** How much is refunded between two renewals. With the budget, it stays below the default election timeout. */
export const refundMsMax = 64;

/** A backlog that lasts this long is no mere burst. */
const saturatedMs = 60;

/** A box that runs agents is starved if it has waited for a processor during this share of a sample. */
const starvation = { share: 2 / 3, sampleMs: 50 };

/** About how many characters of mail a box encodes and writes in a millisecond. */
const charactersPerMs = 100_000;

/** The time as a budget sees it. @internal */
export interface BudgetClock {
  now(): number;
  /** How long the thread has waited for a processor since the last call. It is asked only when time has run out. */
  runDelayMs?(now: number): number;
  /** The share of the time since the last call in which the thread has waited for a processor. */
  runDelayShare?(now: number): number;
}

/** The budget of a box, which its host shares with the hosts of its executors. @internal */
export class Budget {
  readonly backpressure: Backpressure;
  readonly #clock: BudgetClock;
  #leftMs = budgetMs;
  #refundedMs = 0;
  /** When the box last had to wait long for a processor. */
  #starvedAt = -Infinity;
  #sampledAt = -Infinity;
  /** When the current step first asked for time. A step of the protocols alone never reads the clock. */
  #begunAt: number | undefined;
  #endsAt = 0;
  /** Whether a refund was not enough. The step then asks for no other, since each takes a system call. */
  #isStepOver = false;
  #overrunAt = -Infinity;
  /** Since when work has been waiting for its turn, without a break. */
  #behindSince = Infinity;

  constructor(clock: BudgetClock, backpressure: Backpressure = noBackpressure) {
    this.backpressure = backpressure;
    this.#clock = clock;
  }

  /** What the steps since the last renewal have left; nothing while the disk is behind. */
  get leftMs(): number {
    return this.backpressure.isDiskBehind("agents") ? 0 : this.#leftMs;
  }

  /** Whether the driver should renew it. It begins early, so that a box which keeps up never waits for that. */
  get needsRenewal(): boolean {
    return this.#leftMs - this.#refundedMs < budgetMs * 0.75;
  }

  /** Whether a step that took far more than the budget has ended since that time. */
  wasOverrunSince(at: number): boolean {
    return this.#overrunAt >= at;
  }

  /** Whether the box has more work than time. */
  isSaturated(now: number): boolean {
    return now - this.#behindSince >= saturatedMs || now - this.#starvedAt < saturatedMs;
  }

  /** A step has ended, with or without work that only lacks time. */
  noteBacklog(hasWork: boolean, now: number): void {
    this.#behindSince = hasWork ? Math.min(this.#behindSince, now) : Infinity;
  }

  /** Whether another handler of an agent may begin in this step. The disk gets its records only afterwards, so it is asked once. */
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

  /** Counts the time that mail of this length will take after the step. Short mail is not worth counting. */
  chargeMail(length: number): void {
    if (length < charactersPerMs / 25) return;
    if (length >= bulkGrace.length) this.backpressure.warnOfBulk?.();
    const ms = Math.min(length / charactersPerMs, Math.max(0, this.#leftMs));
    this.#leftMs -= ms;
    this.#endsAt -= ms;
  }

  /** Limits the rest of the step to one turn. */
  beginTurn(): void {
    this.#endsAt = Math.min(this.#endsAt, this.#clock.now() + turnMs);
  }

  endStep(): void {
    if (this.#begunAt === undefined) return;
    const now = this.#clock.now();
    if (now >= this.#endsAt) this.#refund(now, this.#begunAt);
    this.#leftMs -= now - this.#begunAt;
    if (this.#leftMs - this.#refundedMs < -budgetMs) this.#overrunAt = now;
    this.#begunAt = undefined;
    if (now < this.#sampledAt + starvation.sampleMs) return;
    this.#sampledAt = now;
    if ((this.#clock.runDelayShare?.(now) ?? 0) >= starvation.share) this.#starvedAt = now;
  }

  /** The box has served its sockets and its disk. */
  renew(): void {
    this.#leftMs = budgetMs;
    this.#refundedMs = 0;
    this.#begunAt = undefined;
  }
}
