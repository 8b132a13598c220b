// A clock that leaves out the time in which other programs kept a submission from running, so that
// a busy machine extends every pause and deadline. A server that hangs does not wait for a
// processor, and one that spins uses up its time, so both still reach their deadlines.

import { type Clock, type ClockTimer, systemClock } from "../transport/clock.ts";
import { countCompetitors, ProcessFamily, type ThreadTimes } from "./threads.ts";

/**
 * How much other programs hindered a run. `slowed`: the servers ran more slowly. `starved`: for a
 * while they hardly ran, so their own timeouts, which are in real time, may have expired.
 */
export type Contention = "none" | "slowed" | "starved";

export interface FairClockOptions {
  readonly clock?: Clock;
  readonly family?: Pick<ProcessFamily, "add" | "threads">;
  readonly processors?: number;
}

const sampleMs = 200;
/** Waits up to this share of the time are ignored, since they also occur on a quiet machine. */
const noiseShare = 0.2;
/**
 * Servers count as starved while they wait for more than the share `waited` of the time, and run
 * for less than `ran`.
 */
const starvedShares = { waited: 0.8, ran: 0.05 };
/**
 * Less lost time than this harms no server, since the course allows twice as long to notice a
 * crash.
 */
const harmlessMs = 500;
/**
 * A run is given up if its servers starve for `starvedMs` before they have run for `ranMs` more.
 */
const progressMin = { ranMs: 300, starvedMs: 30_000 };
/** With more runnable processes than this for each processor, a machine is busy. */
const competitorsMax = 2;
const capacityAgeMsMax = 1000;

const newThread: ThreadTimes = { ranMs: 0, waitedMs: 0, isRunnable: false };

/**
 * Returns a function that tells what share of its jobs a grader should run now: 1 on a quiet
 * machine.
 */
export function capacityMeter(): () => number {
  let capacity = 1;
  let measuredAt = -Infinity;
  return () => {
    if (performance.now() - measuredAt > capacityAgeMsMax) {
      capacity = Math.min(1, competitorsMax * navigator.hardwareConcurrency / countCompetitors());
      measuredAt = performance.now();
    }
    return capacity;
  };
}

/** The clock of one run. It follows real time until `watch` is called. */
export class FairClock implements Clock, Disposable {
  readonly #real: Clock;
  readonly #family: Pick<ProcessFamily, "add" | "threads">;
  readonly #processors: number;
  readonly #giveUp = new AbortController();
  #threads: ReadonlyMap<number, ThreadTimes> = new Map();
  #sampler: ClockTimer | undefined;
  #sampledAt = Infinity;
  #lostMs = 0;
  #starvedMs = 0;
  #sinceProgress = { ranMs: 0, starvedMs: 0 };
  #now = 0;

  constructor(options: FairClockOptions = {}) {
    this.#real = options.clock ?? systemClock;
    this.#family = options.family ?? new ProcessFamily();
    this.#processors = options.processors ?? navigator.hardwareConcurrency;
  }

  get contention(): Contention {
    if (this.#starvedMs >= harmlessMs) return "starved";
    return this.#lostMs >= harmlessMs ? "slowed" : "none";
  }

  /** Aborts when the servers have been starved for so long that the run should be given up. */
  get signal(): AbortSignal {
    return this.#giveUp.signal;
  }

  /** Counts the waits of a process and its descendants; see {@linkcode ProcessFamily.add}. */
  watch(pid: number, isTrusted: boolean): void {
    this.#family.add(pid, isTrusted);
    if (this.#sampler === undefined) this.#scheduleSample();
  }

  now(): number {
    // Sample now if the sampler is overdue: after this process was paused, a deadline's timer may
    // fire before the sampler's.
    if (this.#real.now() > this.#sampledAt + sampleMs) this.#sample();
    return this.#now = Math.max(this.#now, this.#real.now() - this.#lostMs);
  }

  wallNow(): number {
    return this.#real.wallNow();
  }

  startTimer(ms: number, act: () => void): ClockTimer {
    const due = this.now() + ms;
    const check = () => {
      const leftMs = due - this.now();
      if (leftMs > 0) timer = this.#real.startTimer(Math.ceil(leftMs), check);
      else act();
    };
    let timer = this.#real.startTimer(ms, check);
    return { stop: () => timer.stop() };
  }

  [Symbol.dispose](): void {
    this.#sampler?.stop();
    this.#sampledAt = Infinity;
  }

  #scheduleSample(): void {
    this.#sampler?.stop();
    this.#sampledAt = this.#real.now();
    this.#sampler = this.#real.startTimer(sampleMs, () => this.#sample());
  }

  #sample(): void {
    const threads = this.#family.threads(this.#threads);
    const elapsedMs = this.#real.now() - this.#sampledAt;
    // A late sample means that the master itself had to wait.
    let waitedMs = elapsedMs - sampleMs;
    let ranMs = 0;
    for (const [id, thread] of threads) {
      const before = this.#threads.get(id) ?? newThread;
      const isStillWaiting = before.isRunnable && thread.ranMs === before.ranMs;
      waitedMs = Math.max(waitedMs, isStillWaiting ? elapsedMs : thread.waitedMs - before.waitedMs);
      ranMs += thread.ranMs - before.ranMs;
    }
    this.#threads = threads;
    this.#scheduleSample();
    // Do not count the time that servers wait for each other, when they fill the processors
    // themselves.
    const lostMs = Math.min(waitedMs, elapsedMs - ranMs / this.#processors);
    if (lostMs > noiseShare * elapsedMs) this.#lostMs += lostMs;
    if (lostMs > starvedShares.waited * elapsedMs && ranMs < starvedShares.ran * elapsedMs) {
      this.#starvedMs += lostMs;
      this.#sinceProgress.starvedMs += lostMs;
    }
    this.#sinceProgress.ranMs += ranMs;
    if (this.#sinceProgress.ranMs > progressMin.ranMs) {
      this.#sinceProgress = { ranMs: 0, starvedMs: 0 };
    }
    if (this.#sinceProgress.starvedMs > progressMin.starvedMs) this.#giveUp.abort();
  }
}
