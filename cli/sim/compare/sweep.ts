// Runs each seed of a comparison for each protocol and point, on as many processes as there are
// processors. A result does not depend on the process that ran it.

import { assert } from "../../../core/error.ts";
import { seedAfter } from "../../../core/random.ts";
import { formatPoint, type SweepPoint } from "../../../sim/compare/axes.ts";
import type { Measurement } from "../../../sim/compare/results.ts";
import { type RunSample, sampleRun } from "../../../sim/compare/sample.ts";
import type { Changes } from "../../../sim/search/plan.ts";
import type { Scenario } from "../../../sim/search/scenario.ts";
import { muteAgents } from "../../shell/output.ts";
import { ProgressLine } from "../../shell/progress.ts";
import type { InterruptListener } from "../../shell/signals.ts";
import { watchSeed } from "../seed_progress.ts";
import { mayStartWorkers, sendProgress, serveJobs, WorkerProcess } from "../worker.ts";
import type { ComparedProtocol } from "./protocols.ts";

/** One protocol at one point. */
export interface Setup {
  readonly protocol: ComparedProtocol;
  readonly point: SweepPoint;
  /** Loads its scenario at the first call. */
  scenario(): Promise<Scenario>;
}

export interface SweepPlan {
  readonly setups: readonly Setup[];
  readonly first: bigint;
  /** How many seeds each setup runs. */
  readonly runs: number;
  readonly changes: Changes;
  readonly jobs: number;
  /** The words after `ovid sim compare` with which a worker finds the same setups and seeds. */
  readonly words: readonly string[];
  readonly runsPlugins: boolean;
  readonly interruption: InterruptListener;
}

/** The indexes of a setup and a seed. */
type Job = readonly [setup: number, run: number];

/** Gives undefined if it was stopped. */
type Runner = (job: Job) => Promise<RunSample | undefined>;

export function setupsOf(
  protocols: readonly ComparedProtocol[],
  points: readonly SweepPoint[],
): Setup[] {
  return protocols.flatMap((protocol) =>
    points.map((point) => {
      let loaded: Promise<Scenario> | undefined;
      return { protocol, point, scenario: () => loaded ??= protocol.scenarioAt(point) };
    })
  );
}

export const describeSetup = ({ protocol, point }: Setup): string =>
  [protocol.name, ...formatPoint(point)].join(" ");

async function runJob(
  { setups, first, changes }: SweepPlan,
  [at, run]: Job,
  onSlowSeed: (text: string) => void,
): Promise<RunSample> {
  const setup = setups[at];
  assert(setup !== undefined, "a job names a setup of its sweep");
  const scenario = await setup.scenario();
  const progress = watchSeed((text) => onSlowSeed(`${describeSetup(setup)}: ${text}`));
  using _silence = muteAgents();
  return sampleRun(scenario, seedAfter(first, run), { changes, progress });
}

/** The main loop of a worker process. */
export function serveSweep(sweep: SweepPlan): Promise<void> {
  return serveJobs((job: Job) => runJob(sweep, job, sendProgress));
}

/** The measurement of each setup; undefined if a signal has ended the sweep. */
export async function runSweep(sweep: SweepPlan): Promise<Measurement[] | undefined> {
  const { setups, runs, words, runsPlugins, interruption } = sweep;
  const total = setups.length * runs;
  const samples: RunSample[] = [];
  const progress = new ProgressLine();
  let begun = 0;
  let ended = 0;
  const show = (...more: string[]) =>
    progress.showOrLog(() => [`${ended} of ${total} runs`, ...more].join("; "));

  async function work(run: Runner): Promise<void> {
    while (begun < total) {
      const index = begun++;
      const sample = await run([Math.floor(index / runs), index % runs]);
      if (sample === undefined) return;
      samples[index] = sample;
      ended++;
      show();
    }
  }

  const jobs = mayStartWorkers() ? Math.min(sweep.jobs, total) : 1;
  if (jobs === 1) await work((job) => runJob(sweep, job, show));
  else {
    using _listening = interruption.listen();
    await using workers = new AsyncDisposableStack();
    await Promise.all(Array.from({ length: jobs }, () => {
      const command = { name: "compare", from: undefined, runsPlugins };
      const worker = new WorkerProcess<Job, RunSample>(command, words, interruption.signal);
      workers.use(worker).onProgress = show;
      return work((job) => worker.ask(job, "Cannot compare: a process of the sweep"));
    }));
  }
  progress.end();
  if (ended < total) return undefined;
  return setups.map(({ protocol, point }, at) => ({
    protocol: protocol.name,
    point,
    runs: samples.slice(at * runs, (at + 1) * runs),
  }));
}
