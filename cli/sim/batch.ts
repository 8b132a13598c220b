// Runs many seeds of a scenario, on as many processes as there are processors. Each process runs
// whole seeds, so a result does not depend on the process that ran it.

import { messageOf } from "../../core/error.ts";
import { checkDeterminism, confirmFailure, judgeSeed } from "../../sim/search/determinism.ts";
import { MomentCollector, type RunMoment, type SeedTrial } from "../../sim/search/guide.ts";
import { formatChanges } from "../../sim/report/repeat_command.ts";
import type { Result } from "../../sim/search/run.ts";
import { isFailure } from "../../sim/report/summary.ts";
import { searchSeeds } from "../../sim/search/seeds.ts";
import type { Hits } from "../../sim/simulate/lines/line_coverage.ts";
import { formatScript } from "../../sim/faults/script.ts";
import { readingPackages } from "../../sim/world/simulated_machine.ts";
import { KeptReadCheck } from "./kept_reads.ts";
import { type SeedBatch, trialOf } from "./trial.ts";
import { describeFailedSeed, watchSeed } from "./seed_progress.ts";
import { mayStartWorkers, sendProgress, serveJobs, WorkerProcess } from "./worker.ts";

/** How many unanswered seeds a process is given: enough that it never waits for the next one. */
const inFlight = 4;

/** How many failures of a batch are confirmed by a second run. It equals the number listed. */
const confirmedMax = 10;

/** A result with its coverage: the moments for a guided search, and the source lines reached. */
type CoveredResult = Result & {
  readonly moments?: readonly RunMoment[];
  readonly hits?: Hits;
  /** Whether a package has read the simulated machine in the process of the run. */
  readonly hasReads?: boolean;
};

type Runner = (trial: SeedTrial) => Promise<CoveredResult | undefined>;

function runOne(batch: SeedBatch, trial: SeedTrial): CoveredResult {
  const { lines } = batch;
  const result = lines === undefined
    ? runTrial(batch, trial)
    : { ...lines.during(() => runTrial(batch, trial)), hits: lines.takeNews() };
  return readingPackages.size > 0 ? { ...result, hasReads: true } : result;
}

function runTrial(
  { scenario, twice, guide, onSlowSeed }: SeedBatch,
  { seed, changes }: SeedTrial,
): CoveredResult {
  const run = twice ? checkDeterminism : judgeSeed;
  const progress = onSlowSeed && watchSeed(onSlowSeed);
  if (guide === undefined) return run(scenario, seed, { changes, progress });
  const coverage = new MomentCollector();
  const result = run(scenario, seed, { changes, progress, observer: coverage.see });
  const script = formatScript(changes.script ?? []);
  return { ...result, ...script === "" ? {} : { script }, moments: coverage.moments };
}

/** Runs the seeds of a batch and passes on each result as it arrives, in any order. */
export async function runBatch(batch: SeedBatch, show: (result: Result) => void): Promise<void> {
  const { interruption, jobs, untilFailure } = batch;
  let failures = 0;
  await using keptReads = new KeptReadCheck(batch);
  /** Wraps a runner, so that a passing run whose packages read the machine is checked again. */
  const checked = (run: Runner): Runner => async (trial) => {
    const covered = await run(trial);
    if (covered?.hasReads !== true || covered.verdict !== "fine") return covered;
    if (!mayStartWorkers()) return covered;
    return await keptReads.judge(covered, trial);
  };
  const onAnswer = async ({ moments = [], hits = [], hasReads: _, ...result }: CoveredResult) => {
    batch.lines?.add(hits);
    if (result.verdict === "fine") batch.guide?.learn(trialOf(batch, result), moments);
    if (!isFailure(result) || interruption.signal.aborted) return show(result);
    if (failures === 0) batch.onFirstFailure?.(describeFailedSeed(result));
    show(failures++ < confirmedMax ? await confirm(batch, result) : result);
  };
  const isWanted = (result: Result) => untilFailure && isFailure(result);
  if (jobs === 1 || batch.runsMax === 1) {
    const runHere = async (trial: SeedTrial) => {
      await interruption.look();
      return interruption.signal.aborted ? undefined : runOne(batch, trial);
    };
    await searchSeeds({ ...batch, runners: [checked(runHere)], isWanted, onAnswer });
    // Handle a signal that arrived during the last run.
    return await interruption.look();
  }
  using _listening = interruption.listen();
  await using workers = new AsyncDisposableStack();
  const runners = Array.from(
    { length: jobs },
    () => checked(runnerOf(workers.use(startWorker(batch)))),
  );
  await searchSeeds({ ...batch, runners, inFlight, isWanted, onAnswer });
}

/** Runs a failed seed again in a fresh process, like a user who reproduces the failure. */
async function confirm(batch: SeedBatch, failed: Result): Promise<Result> {
  if (failed.verdict === "determinism" || !mayStartWorkers()) return failed;
  await using worker = startWorker({ ...batch, twice: true });
  const covered = await runnerOf(worker)(trialOf(batch, failed));
  if (covered === undefined) return failed;
  const { moments: _, hits: _hits, hasReads: _hasReads, ...again } = covered;
  return confirmFailure(failed, again);
}

function startWorker(batch: SeedBatch): WorkerProcess<string, CoveredResult> {
  const { changes, twice, guide, lines, interruption } = batch;
  const flags = [
    ...formatChanges(changes),
    ...twice ? ["--check-determinism"] : [],
    ...guide ? ["--guided"] : [],
    ...lines ? ["--count-lines"] : [],
  ];
  const worker = new WorkerProcess<string, CoveredResult>(batch, flags, interruption.signal);
  worker.onProgress = batch.onSlowSeed;
  return worker;
}

const runnerOf =
  (worker: WorkerProcess<string, CoveredResult>) => ({ seed, changes }: SeedTrial) => {
    const job = `${seed} ${formatScript(changes.script ?? [])}`.trim();
    return worker.ask(job, `Cannot run seed ${job}: a process of the batch`);
  };

/** The main loop of a worker process. Each job is a seed, optionally followed by a script. */
export function serveSeeds(batch: SeedBatch): Promise<void> {
  return serveJobs((job: string): CoveredResult => {
    try {
      const [seed = "", script] = job.split(" ");
      return runOne({ ...batch, onSlowSeed: sendProgress }, trialOf(batch, { seed, script }));
    } catch (error) {
      throw new Error(`Cannot run seed ${job}: ${messageOf(error)}`, { cause: error });
    }
  });
}
