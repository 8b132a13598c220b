// A clock that leaves out the time in which other programs kept a submission from running, so that
// a busy machine extends every pause and deadline. A server that hangs does not wait for a
// processor, and one that spins uses up its time, so both still reach their deadlines.

import { type Clock, type ClockTimer, systemClock } from "../transport/clock.ts";
import { countCompetitors, ProcessFamily, type ThreadTimes } from "./threads.ts";

/**
 * What other programs did to a run. `slowed`: the servers ran more slowly. `starved`: for a while
 * they hardly ran, so their own timeouts, which are in real time, may have expired.
 */
export type Contention = "none" | "slowed" | "starved";

export interface FairClockOptions {
  readonly clock?: Clock;
  readonly family?: Pick<ProcessFamily, "add" | "threads">;
  readonly processors?: number;
}

const sampleMs = 200;
/** Threads wait for up to this share of the time on a quiet machine, too. */
const noiseShare = 0.2;
/** Servers are starved while they wait for more than `waited` of the time, and run below `ran`. */
const starvedShares = { waited: 0.8, ran: 0.05 };
/** A shorter loss harms no server: the course allows twice as long to notice a crash. */
const harmlessMs = 500;
/** A run is given up if its servers starve for `starvedMs` before they have run for `ranMs` more. */
const progressMin = { ranMs: 300, starvedMs: 30_000 };
/** With more runnable processes than this for each processor, a machine is busy. */
const competitorsMax = 2;
const capacityAgeMsMax = 1000;

const newThread: ThreadTimes = { ranMs: 0, waitedMs: 0, isRunnable: false };

/** Makes a meter for the share of its jobs that a grader should run: 1 on a quiet machine. */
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

/** The clock of one run. It is real time until it watches a process. */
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
    // After a pause of this process, a deadline's timer may go off before the sampler's.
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
    // Servers that fill the processors themselves wait only for each other.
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
