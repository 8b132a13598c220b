// Decides when each test of a folder runs, and reports the results in the order of the tests. Tests
// first run side by side, where they can. A test may fail there because its neighbours took the
// processor, so only a pass counts, or a failure that no load can cause. All other tests then run
// alone, one after the other.

import { type Worth, worthDefault } from "./points.ts";
import {
  type GradingReport,
  plainRun,
  type Skipped,
  type TestResult,
  type TestRun,
} from "./report.ts";
import { timeoutMsDefault } from "./script_run.ts";
import { earned, type FoundTest } from "./suite.ts";
import { either, until } from "./wait.ts";

/** What has happened to the test at `index`. */
export type TestEvent =
  | { readonly kind: "begun"; readonly name: string }
  /**
   * The test has run in parallel and must run again alone. It did not pass, or it has no `run`
   * because it could not continue.
   */
  | { readonly kind: "postponed"; readonly name: string; readonly run: TestRun | undefined }
  /** The test has finished, but its result is held until those of earlier tests are reported. */
  | { readonly kind: "held"; readonly name: string }
  /** The test's result. These steps come in the order of the tests. */
  | { readonly kind: "ended"; readonly result: TestResult };

export type GradingProgress = TestEvent & {
  readonly index: number;
  readonly total: number;
  /** How many tests have their result. */
  readonly done: number;
  /** The names of the tests that run now, the oldest first. */
  readonly running: readonly string[];
};

export interface ScheduleOptions {
  /**
   * The time limit of each test for which points.json gives no `seconds`; two minutes by default.
   */
  readonly timeoutMs?: number | undefined;
  /** How many tests may run at once; one by default. */
  readonly jobs?: number | undefined;
  /** Returns the share of the jobs that may begin a test now, which is above 0. Default: all. */
  readonly capacity?: (() => number) | undefined;
  readonly onProgress?: (progress: GradingProgress) => void;
  /**
   * Called after each test with a report on all tests. Those that have not ended yet are ungraded.
   */
  readonly onReport?: (report: GradingReport) => void;
  /** Stops the grading at once; the report has the tests that had ended. */
  readonly signal?: AbortSignal;
}

/** The timeout and the abort signal of one run of a test. */
export interface Limits {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

type Grade<T> = (test: FoundTest, limits: Limits) => Promise<T>;

/** A worker that runs tests one at a time, in parallel with other workers. */
export interface TestWorker extends Disposable {
  /** Grades a test; resolves to undefined if the test can only run alone. */
  readonly grade: Grade<TestRun | undefined>;
}

/** How the tests of a folder are graded. */
export interface Grading extends ScheduleOptions {
  readonly worth: ReadonlyMap<string, Worth>;
  readonly skipped?: readonly Skipped[];
  /** Grades a test while no other one runs. */
  readonly grade: Grade<TestRun>;
  /**
   * Whether a failure beside other tests counts, since no load can have caused it; by default none
   * does.
   */
  readonly isConclusive?: (run: TestRun) => boolean;
  /** Creates a worker; undefined if there is no room for another. */
  readonly openJob: () => TestWorker | undefined;
}

const capacityPoll = { firstMs: 10, factor: 4, mostMs: 2000 };

/** Adds the earned and the possible points to a run. */
export function withPoints(run: TestRun, worth: ReadonlyMap<string, Worth>): TestResult {
  const mine = worth.get(run.name) ?? worthDefault;
  const points = earned(run, mine);
  return {
    ...run,
    ...points === undefined ? {} : { points },
    pointsMax: mine.points,
    visibility: mine.visibility,
  };
}

export class Schedule {
  readonly #folder: string;
  readonly #found: readonly FoundTest[];
  readonly #grading: Grading;
  readonly #start = performance.now();
  readonly #failure = new AbortController();
  readonly #signal: AbortSignal;
  readonly #running = new Set<string>();
  /** The results, and the failures of parallel runs, both keyed by the index of the test. */
  readonly #results = new Map<number, TestResult>();
  readonly #failures = new Map<number, TestRun>();
  /** The index of the next result to report. */
  #turn = 0;

  constructor(folder: string, found: readonly FoundTest[], grading: Grading) {
    this.#folder = folder;
    this.#found = found;
    this.#grading = grading;
    this.#signal = either(this.#failure.signal, grading.signal);
  }

  /** Grades the tests. None of them runs any more when this returns or throws. */
  async run(): Promise<GradingReport> {
    await this.#runSideBySide();
    await this.#runAlone();
    // After an interruption, results may still wait for tests that will never end.
    for (; this.#turn < this.#found.length; this.#turn++) this.#passOn(this.#turn);
    const tests = this.#found.flatMap((_, index) => this.#results.get(index) ?? []);
    return this.#report(tests, this.#signal.aborted);
  }

  async #runSideBySide(): Promise<void> {
    const wanted = Math.min(this.#grading.jobs ?? 1, this.#found.length);
    if (wanted < 2) return;
    const jobs = Array.from({ length: wanted }).flatMap(() => this.#grading.openJob() ?? []);
    // All jobs draw from this one queue.
    const queue = [...this.#found.entries()];
    // An error in one job ends the others, which must first end their servers.
    await Promise.all(
      jobs.map((job, rank) =>
        this.#work(job, rank / jobs.length, queue).catch((error) => this.#failure.abort(error))
      ),
    );
    this.#failure.signal.throwIfAborted();
  }

  /** Runs tests of the queue, whenever the capacity is above `threshold`. */
  async #work(job: TestWorker, threshold: number, queue: [number, FoundTest][]): Promise<void> {
    using _ = job;
    const { capacity = () => 1 } = this.#grading;
    const mayGoOn = () => queue.length === 0 || capacity() > threshold;
    while (true) {
      if (!mayGoOn()) await until(mayGoOn, Infinity, capacityPoll, { signal: this.#signal });
      const next = queue.shift();
      if (next === undefined || this.#signal.aborted) return;
      const [index, test] = next;
      const run = await this.#attempt(index, test, job.grade);
      if (this.#signal.aborted) return;
      if (run !== undefined && (run.verdict === "correct" || this.#grading.isConclusive?.(run))) {
        this.#end(index, run);
      } else {
        if (run !== undefined) this.#failures.set(index, run);
        this.#reportProgress(index, { kind: "postponed", name: test.name, run });
      }
    }
  }

  async #runAlone(): Promise<void> {
    for (const [index, test] of this.#found.entries()) {
      if (this.#signal.aborted) return;
      if (this.#results.has(index)) continue;
      const run = await this.#attempt(index, test, this.#grading.grade);
      if (this.#signal.aborted) return;
      const { verdict = run.verdict } = this.#failures.get(index) ?? {};
      const notes = verdict === run.verdict ? [] : [`Run again alone; beside others: ${verdict}`];
      this.#end(index, { ...run, notes: [...notes, ...run.notes] });
    }
  }

  async #attempt<T>(
    index: number,
    test: FoundTest,
    grade: Grade<T>,
  ): Promise<T> {
    const { name } = test;
    this.#running.add(name);
    try {
      this.#reportProgress(index, { kind: "begun", name });
      const { worth, timeoutMs = timeoutMsDefault } = this.#grading;
      const seconds = worth.get(name)?.seconds;
      return await grade(test, {
        timeoutMs: seconds ? seconds * 1000 : timeoutMs,
        signal: this.#signal,
      });
    } finally {
      this.#running.delete(name);
    }
  }

  #end(index: number, run: TestRun): void {
    const { worth, onReport } = this.#grading;
    this.#results.set(index, withPoints(run, worth));
    if (index > this.#turn) this.#reportProgress(index, { kind: "held", name: run.name });
    for (; this.#results.has(this.#turn); this.#turn++) this.#passOn(this.#turn);
    const all = this.#found.map(({ name }, at) =>
      this.#results.get(at) ?? withPoints(notRun(name), worth)
    );
    onReport?.(this.#report(all, this.#results.size < all.length));
  }

  #passOn(index: number): void {
    const result = this.#results.get(index);
    if (result !== undefined) this.#reportProgress(index, { kind: "ended", result });
  }

  #reportProgress(index: number, step: TestEvent): void {
    this.#grading.onProgress?.({
      ...step,
      index,
      total: this.#found.length,
      done: this.#results.size,
      running: [...this.#running],
    });
  }

  #report(tests: readonly TestResult[], interrupted: boolean): GradingReport {
    const { skipped = [] } = this.#grading;
    return {
      folder: this.#folder,
      tests,
      ms: performance.now() - this.#start,
      interrupted,
      ...skipped.length === 0 ? {} : { skipped },
    };
  }
}

function notRun(name: string): TestRun {
  return { ...plainRun(name, "ungraded", 0, "It was not run: the grading ended before"), runs: 0 };
}
