// Runs many seeds of a scenario, on as many processes as there are processors. Each process runs whole seeds, so a
// result does not depend on the process that ran it.

import { messageOf } from "../../core/error.ts";
import { checkDeterminism, confirmFailure } from "../../sim/search/determinism.ts";
import { Coverage, type Moment, type Trial } from "../../sim/search/guide.ts";
import type { Changes } from "../../sim/search/plan.ts";
import { formatChanges } from "../../sim/report/repeat_command.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import { isFailure } from "../../sim/report/summary.ts";
import { searchSeeds, type Seeds } from "../../sim/search/seeds.ts";
import type { Hits, LineCoverage } from "../../sim/simulate/lines/line_coverage.ts";
import { formatScript, parseScript } from "../../sim/faults/script.ts";
import type { Interruption } from "../shell/signals.ts";
import { readSeed } from "../shell/command.ts";
import type { Named } from "../../sim/report/report.ts";
import { serveJobs, WorkerProcess } from "./worker.ts";

/** Which seeds to run, and how. */
export interface Batch extends Named, Seeds {
  /** Whether to start no more seeds after a failure. */
  readonly untilFailure: boolean;
  readonly jobs: number;
  readonly changes: Changes;
  readonly twice: boolean;
  /** Counts the lines that the runs reach, in all processes; default: they are not counted. */
  readonly lines?: LineCoverage | undefined;
  /** Ends the batch early. */
  readonly interruption: Interruption;
}

/** How many unanswered seeds a process is given: enough that it never waits for the next one. */
const inFlight = 4;

/** How many failures of a batch are run again before they are reported: as many as are listed. */
const confirmedMax = 10;

/** A result, and what a guide and the count of lines learn from the run. */
type Covered = Result & { readonly moments?: readonly Moment[]; readonly hits?: Hits };

function runOne(batch: Batch, trial: Trial): Covered {
  const { lines } = batch;
  if (lines === undefined) return runTrial(batch, trial);
  return { ...lines.during(() => runTrial(batch, trial)), hits: lines.takeNews() };
}

function runTrial({ scenario, twice, guide }: Batch, { seed, changes }: Trial): Covered {
  const run = twice ? checkDeterminism : runScenario;
  if (guide === undefined) return run(scenario, seed, { changes });
  const coverage = new Coverage();
  const result = run(scenario, seed, { changes, observer: coverage.see });
  const script = formatScript(changes.script ?? []);
  return { ...result, ...script === "" ? {} : { script }, moments: coverage.moments };
}

/** The run of a batch that has this seed and, if a guide has chosen it, this script. */
export function trialOf(
  { changes }: Batch,
  { seed, script = "" }: { readonly seed: string; readonly script?: string | undefined },
): Trial {
  return {
    seed: readSeed(seed),
    changes: script === "" ? changes : { ...changes, script: parseScript(script) },
  };
}

/** Runs the seeds of a batch and passes on each result as it arrives, in any order. */
export async function runBatch(batch: Batch, show: (result: Result) => void): Promise<void> {
  const { interruption, jobs, untilFailure } = batch;
  let failures = 0;
  const onAnswer = async ({ moments = [], hits = [], ...result }: Covered) => {
    batch.lines?.add(hits);
    if (result.verdict === "fine") batch.guide?.learn(trialOf(batch, result), moments);
    if (!isFailure(result) || interruption.signal.aborted) return show(result);
    show(failures++ < confirmedMax ? await confirm(batch, result) : result);
  };
  const isWanted = (result: Result) => untilFailure && isFailure(result);
  if (jobs === 1 || batch.runsMax === 1) {
    const runHere = async (trial: Trial) => {
      await interruption.look();
      return interruption.signal.aborted ? undefined : runOne(batch, trial);
    };
    await searchSeeds({ ...batch, runners: [runHere], isWanted, onAnswer });
    // A signal may have come during the last run.
    return await interruption.look();
  }
  using _listening = interruption.listen();
  await using workers = new AsyncDisposableStack();
  const runners = Array.from({ length: jobs }, () => runnerOf(workers.use(startWorker(batch))));
  await searchSeeds({ ...batch, runners, inFlight, isWanted, onAnswer });
}

/** Runs a failed seed again in a fresh process, like a user who reproduces the failure. */
async function confirm(batch: Batch, failed: Result): Promise<Result> {
  if (failed.verdict === "determinism") return failed;
  await using worker = startWorker({ ...batch, twice: true });
  const covered = await runnerOf(worker)(trialOf(batch, failed));
  if (covered === undefined) return failed;
  const { moments: _, hits: _hits, ...again } = covered;
  return confirmFailure(failed, again);
}

function startWorker(batch: Batch): WorkerProcess<string, Covered> {
  const { changes, twice, guide, lines, interruption } = batch;
  const flags = [
    ...formatChanges(changes),
    ...twice ? ["--check-determinism"] : [],
    ...guide ? ["--guided"] : [],
    ...lines ? ["--count-lines"] : [],
  ];
  return new WorkerProcess(batch, flags, interruption.signal);
}

const runnerOf = (worker: WorkerProcess<string, Covered>) => ({ seed, changes }: Trial) => {
  const job = `${seed} ${formatScript(changes.script ?? [])}`.trim();
  return worker.ask(job, `Cannot run seed ${job}: a process of the batch`);
};

/** Runs a process of a batch. A job is a seed, perhaps with a script. */
export function work(batch: Batch): Promise<void> {
  return serveJobs((job: string): Covered => {
    try {
      const [seed = "", script] = job.split(" ");
      return runOne(batch, trialOf(batch, { seed, script }));
    } catch (error) {
      throw new Error(`Cannot run seed ${job}: ${messageOf(error)}`, { cause: error });
    }
  });
}
