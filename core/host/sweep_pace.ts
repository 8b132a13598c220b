// Decides when the sweeps of a box (store/sweep.ts) may read their next batch of entities. On an idle
// box they run back to back. On a box that serves calls they pause, and all stores share that pause,
// so many shards cost a call no more than one store does.

import { groupOf, withoutNumber } from "../grid/parts.ts";
import type { Envelope } from "../messages/envelope.ts";
import type { BatchSize } from "../store.ts";

/** The limits of one batch. It has at least one entity. */
export interface SweepBatch extends BatchSize {
  /** Whether the box is idle or busy; undefined if no {@linkcode SweepPace} has sized the batch. */
  readonly box?: "idle" | "busy";
}

/** The default size of a batch, for a sweep without a {@linkcode SweepPace}. */
export const sweptAtOnce = { rows: 64, length: 100_000 } as const;

/**
 * The size of a batch follows the time that the last one took, since that depends on the agent's
 * code. Timers and messages wait for a batch, also the heartbeats of replicas.
 */
const batchLimits = {
  idle: { ms: 5, rows: { least: 32, most: 512 }, length: 400_000 },
  busy: { ms: 0.75, rows: { least: 8, most: 32 }, length: 50_000 },
} as const;

/**
 * Each call keeps the box busy for `perCall` longer, but for at most `most` from now. So a single
 * call costs a sweep little, and a short gap in a stream of calls does not start it.
 */
const busyMs = { perCall: 4, most: 100 };

/** On a busy box, a batch is followed by a pause of at least `factor` times its duration, up to `msMax`. */
const slowBatchPause = { factor: 4, msMax: 100 };

/** Work that nothing waits for begins to hurry only once the box has been idle for this long. */
const patientMs = 50;

/** The pause on an idle box. It is not 0, so that virtual time passes in a simulation. */
const idlePauseMs = 0.1;

/** Calls are counted for this long after a sweep has asked for a batch. */
const watchMs = 1000;

/** What the pace knows of one sweep. */
export interface PacedSweep {
  /** Whether something waits for the sweep. */
  isUrgent: boolean;
  /** About how many entities it sweeps in a millisecond; 0 before its first batch. */
  rowsPerMs: number;
}

/** The time from one batch to the next on a busy box, for {@linkcode sweptAtOnce} entities. */
export const sweepPauseMs = (isUrgent: boolean): number => isUrgent ? 15 : 100;

/**
 * The pace of all sweeps of one box. Each `now` is the time of the host's current step.
 *
 * @internal
 */
export class SweepPace {
  readonly #clock: { now(): number };
  #busyUntil = -Infinity;
  #watchedUntil = -Infinity;
  /** The time of the step that has run the latest batch. */
  #sweptAt = -Infinity;
  /** How long the latest batch took, if the box was busy; otherwise 0. */
  #busyBatchMs = 0;
  /** When the latest call of `run` has asked to be called again. */
  #dueAt = Infinity;

  constructor(clock: { now(): number }) {
    this.#clock = clock;
  }

  /** Counts an HTTP request, or a write to the journal. */
  noteCall(now: number): void {
    const until = Math.max(this.#busyUntil, now) + busyMs.perCall;
    this.#busyUntil = Math.min(until, now + busyMs.most);
  }

  /** Counts a message from outside the box. */
  noteMessage(now: number, { from, to }: Pick<Envelope, "from" | "to">): void {
    if (now > this.#watchedUntil) return;
    // Replicas exchange heartbeats even on an idle box. Their real work counts by its writes.
    if (groupOf(to) === "" || withoutNumber(from) !== withoutNumber(to)) this.noteCall(now);
  }

  /**
   * Runs a batch, unless the sweep must wait, and returns the milliseconds until its next call. A
   * step runs at most one batch.
   */
  run(now: number, sweep: PacedSweep, runBatch: (batch: SweepBatch) => void): number {
    this.#discountStall(now);
    this.#watchedUntil = now + watchMs;
    const idleAt = this.#busyUntil + (sweep.isUrgent ? 0 : patientMs);
    const box = now >= idleAt ? "idle" : "busy";
    const isDue = box === "idle" ? now !== this.#sweptAt : now >= this.#busyTurnOf(sweep);
    if (isDue) {
      const { ms, rows: { least, most }, length } = batchLimits[box];
      const rows = Math.min(Math.max(Math.floor(sweep.rowsPerMs * ms), least), most);
      const begunAt = this.#clock.now();
      this.#sweptAt = now;
      runBatch({ rows, length, box });
      const tookMs = this.#clock.now() - begunAt;
      this.#busyBatchMs = box === "busy" ? tookMs : 0;
      // The next batch is at most twice as large, since later entities may be slower.
      sweep.rowsPerMs = rows / Math.max(tookMs, ms / 2);
    }
    // A sweep that has just had a batch waits a little longer than the others, so all take turns.
    const waitMs = Math.max(0, Math.min(this.#busyTurnOf(sweep), idleAt) - now) +
      (isDue ? 2 : 1) * idlePauseMs;
    this.#dueAt = now + waitMs;
    return waitMs;
  }

  /** When a sweep may run its next batch, if the box is busy then. */
  #busyTurnOf({ isUrgent }: PacedSweep): number {
    const usualMs = sweepPauseMs(isUrgent) * batchLimits.busy.rows.most / sweptAtOnce.rows;
    const { factor, msMax } = slowBatchPause;
    return this.#sweptAt + Math.max(usualMs, Math.min((1 + factor) * this.#busyBatchMs, msMax));
  }

  /**
   * Keeps a box busy for as long as it would have been if the sweep's timer had fired on time. A
   * thread that has stalled has counted no calls, although they wait in its sockets.
   */
  #discountStall(now: number): void {
    const leftMs = Math.min(this.#busyUntil - this.#dueAt, busyMs.most);
    if (leftMs > 0) this.#busyUntil = Math.max(this.#busyUntil, now + leftMs);
  }
}
