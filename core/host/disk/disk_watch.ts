// Detects a disk that is slow or stalled, and its recovery. Real and simulated boxes share this
// code.
//
// Time is measured by counting the ticks of a timer, not by a clock. A busy or paused box learns
// late that an fsync has ended, but its timer is just as late, so the delay is not blamed on the
// disk.

import type { Note } from "../../messages/envelope.ts";
import type { DiskCondition } from "./disk_condition.ts";

export const tickMs = 50;

export const diskLimits = {
  /** An fsync of the journal counts as slow if it takes at least this long. */
  slowMs: 200,
  /** The disk is slow after at least this many slow fsyncs in a row that took `runMs` in total. */
  runCount: 3,
  runMs: 3000,
  /**
   * The disk is stalled if those fsyncs took this long on average, or if one operation takes
   * `hungMs`.
   */
  stalledMs: 1000,
  hungMs: { "the journal": 5000, "a snapshot": 10_000, "a store": 10_000 },
  /** The disk has recovered once all fsyncs have been fast for this long. */
  calmMs: 3000,
  /** How often an idle box probes its disk with an fsync of the journal. */
  probeMs: 5000,
  /** The interval between probes after a slow fsync, and while the disk is slow or stalled. */
  doubtProbeMs: 250,
  /**
   * The allowance for large writes: an fsync may take one millisecond longer per this many
   * characters.
   */
  lengthPerMs: 10_000,
} as const;

export type DiskFile = keyof typeof diskLimits.hungMs;

export const diskEvents = {
  slow: "disk.slow",
  stalled: "disk.stalled",
  recovered: "disk.recovered",
} as const;

/** The functions that a box provides to its {@linkcode DiskWatch}. */
export interface DiskWatchDuties {
  readonly condition: DiskCondition;
  /** Calls `act` after this time or later, unless the box has ended. */
  after(ms: number, act: () => void): void;
  /** Runs an fsync of the journal without new records, and then calls `done`. */
  probe(done: () => void): void;
  note(note: Note): void;
}

/**
 * The running operations on one kind of file. They may queue behind each other, so the end of each
 * counts as progress.
 */
interface Running {
  count: number;
  progressAt: number;
}

export class DiskWatch {
  readonly #duties: DiskWatchDuties;
  readonly #running = new Map<DiskFile, Running>();
  /**
   * The time in milliseconds, as counted by ticks. It stands still while the disk is idle and
   * healthy.
   */
  #now = 0;
  #isTicking = false;
  /** The count and the total time of the current run of consecutive slow fsyncs. */
  #slowStreak = { count: 0, ms: 0 };
  #syncedAt = 0;
  #wasUsed = false;
  #troubledAt = 0;
  #verdict: "slow" | "stalled" | undefined;

  constructor(duties: DiskWatchDuties) {
    this.#duties = duties;
  }

  /** From now on, tests the disk whenever the journal has been idle for a while. */
  startProbes(): void {
    this.#duties.after(diskLimits.probeMs, () => {
      if (!this.#wasUsed) this.probe();
      this.#wasUsed = false;
      this.startProbes();
    });
  }

  /**
   * Starts timing an operation that writes `length` characters. Call the returned function when the
   * operation ends.
   */
  begin(file: DiskFile, length = 0): () => void {
    const running = this.#running.getOrInsert(file, { count: 0, progressAt: 0 });
    const begunAt = this.#now;
    const isQueued = running.count++ > 0;
    if (!isQueued) running.progressAt = begunAt;
    this.#tickSoon();
    return () => {
      running.count--;
      running.progressAt = this.#now;
      if (file !== "the journal") return;
      this.#wasUsed ||= length > 0;
      if (!isQueued) {
        this.#recordSync(this.#now - begunAt - Math.floor(length / diskLimits.lengthPerMs));
      }
    };
  }

  /** Notes that the running operations on a kind of file are slow by choice, and still advance. */
  noteProgress(file: DiskFile): void {
    const running = this.#running.get(file);
    if (running !== undefined) running.progressAt = this.#now;
  }

  /** The longest time for which running operations have made no progress. */
  get ageMs(): number {
    const running = this.#running.values().filter(({ count }) => count > 0);
    return Math.max(0, ...running.map(({ progressAt }) => this.#now - progressAt));
  }

  /** Tests the disk with an fsync of the journal, unless one is running already. */
  probe(): void {
    if (!this.#running.get("the journal")?.count) this.#duties.probe(this.begin("the journal"));
  }

  #recordSync(ms: number): void {
    const { slowMs, runCount, runMs, stalledMs } = diskLimits;
    const run = this.#slowStreak;
    this.#syncedAt = this.#now;
    // Even a fast fsync may span a tick, so a time of one tick counts as 0.
    this.#duties.condition.syncMs = ms > tickMs ? ms : 0;
    if (ms < slowMs) return void (run.count = run.ms = 0);
    this.#troubledAt = this.#now;
    run.ms += ms;
    if (++run.count < runCount || run.ms < runMs) return;
    this.#slowStreak = { count: 0, ms: 0 };
    if (this.#findHung() !== undefined) return;
    const averageMs = tickMs * Math.round(run.ms / run.count / tickMs);
    this.#report(averageMs < stalledMs ? "slow" : "stalled", `syncs take about ${averageMs} ms`);
  }

  #tickSoon(): void {
    if (this.#isTicking) return;
    this.#isTicking = true;
    this.#duties.after(tickMs, () => this.#tick());
  }

  #tick(): void {
    this.#isTicking = false;
    this.#now += tickMs;
    const hung = this.#findHung();
    if (hung !== undefined) {
      const [file, { progressAt }] = hung;
      this.#troubledAt = this.#now;
      const seconds = Math.floor((this.#now - progressAt) / 1000);
      this.#report("stalled", `a write to ${file} has taken ${seconds} s`);
    } else if (this.#syncedAt >= this.#troubledAt + diskLimits.calmMs) this.#recover();
    const isInDoubt = this.#verdict !== undefined || this.#slowStreak.count > 0;
    if (isInDoubt && this.#now >= this.#syncedAt + diskLimits.doubtProbeMs) this.probe();
    if (isInDoubt || this.#running.values().some(({ count }) => count > 0)) this.#tickSoon();
  }

  #findHung(): [DiskFile, Running] | undefined {
    return this.#running.entries().find(([file, { count, progressAt }]) =>
      count > 0 && this.#now >= progressAt + diskLimits.hungMs[file]
    );
  }

  #report(name: "slow" | "stalled", detail: string): void {
    const description = `is ${name}: ${detail}`;
    this.#duties.condition.set("speed", { name, description, isGrave: name === "stalled" });
    if (this.#verdict === name) return;
    this.#verdict = name;
    this.#duties.note({ agent: undefined, event: diskEvents[name], detail });
  }

  #recover(): void {
    if (this.#verdict === undefined) return;
    this.#verdict = undefined;
    this.#duties.condition.set("speed", undefined);
    this.#duties.note({ agent: undefined, event: diskEvents.recovered });
  }
}
