// Spreads the candidate runs of `--shrink` over worker processes. Workers only screen out
// candidates. The search repeats the remaining ones in order, so its result does not depend on the
// number of workers.

import {
  type CandidateScreener,
  keepingGrids,
  screenOne,
  type ShrinkCandidate,
} from "../../sim/search/shrink.ts";
import type { SeedBatch } from "./trial.ts";
import { serveJobs, WorkerProcess } from "./worker.ts";

/** How long the search runs before it starts workers, which would only slow a short one down. */
const workersAfterMs = 500;

/**
 * The target time for one share of candidates. It is short, since all work after a better run is
 * found is wasted.
 */
const shareMs = 100;

const errorPrefix = "Cannot shrink: a process of the search";

type Screener = WorkerProcess<readonly ShrinkCandidate[], boolean[]>;

export class ShrinkPool implements CandidateScreener, AsyncDisposable {
  readonly #batch: SeedBatch;
  readonly #processes: Screener[] = [];
  /** The processes that have loaded the scenario. */
  readonly #ready: Screener[] = [];
  readonly #startedAt = performance.now();
  #share = 1;

  constructor(batch: SeedBatch) {
    this.#batch = { ...batch, scenario: keepingGrids(batch.scenario) };
  }

  get width(): number {
    return this.#share * (1 + this.#ready.length);
  }

  async screen(candidates: readonly ShrinkCandidate[]): Promise<boolean[]> {
    const { scenario, jobs, interruption } = this.#batch;
    const began = performance.now();
    while (began - this.#startedAt > workersAfterMs && this.#processes.length < jobs - 1) {
      const worker: Screener = new WorkerProcess(this.#batch, ["--shrink"], interruption.signal);
      this.#processes.push(worker);
      // A worker that cannot start prints its own error, and the others do its work.
      worker.ask([], errorPrefix).then((answer) => answer && this.#ready.push(worker), () => {});
    }
    const ready = [...this.#ready];
    const size = Math.ceil(candidates.length / (ready.length + 1));
    const shareOf = (index: number) => candidates.slice(index * size, (index + 1) * size);
    const asked = ready.map((each, index) => each.ask(shareOf(index + 1), errorPrefix));
    await Promise.all(ready.map(({ sent }) => sent));
    const own = shareOf(0).map((candidate) => screenOne(scenario, candidate));
    const others = await Promise.all(asked);
    const fitting = Math.ceil(size * shareMs / Math.max(1, performance.now() - began));
    this.#share = Math.min(2 * this.#share, fitting);
    await interruption.look();
    // The candidates of a stopped worker all pass, so the search runs them itself.
    return [own, ...others].flatMap((answers, index) => answers ?? shareOf(index).map(() => true));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((each) => each[Symbol.asyncDispose]()));
  }
}

/**
 * The main loop of a worker of the pool. It says for each candidate whether the search should run
 * it.
 */
export function screenForPool(batch: SeedBatch): Promise<void> {
  const scenario = keepingGrids(batch.scenario);
  return serveJobs((share: readonly ShrinkCandidate[]) =>
    share.map((each) => screenOne(scenario, each))
  );
}
