// Runs many seeds of a scenario, on as many processes as there are processors. Each process runs whole seeds, so a
// result does not depend on the process that ran it.

import { messageOf } from "../../core/error.ts";
import { seedAfter } from "../../core/random.ts";
import { checkDeterminism, confirmFailure } from "../../sim/search/determinism.ts";
import { Coverage, type Guide, type Moment, type Trial } from "../../sim/search/guide.ts";
import type { Changes } from "../../sim/search/plan.ts";
import { formatChanges } from "../../sim/report/repeat_command.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import { isFailure } from "../../sim/report/summary.ts";
import type { Hits, LineCoverage } from "../../sim/simulate/lines/line_coverage.ts";
import { formatScript, parseScript } from "../../sim/faults/script.ts";
import type { Interruption } from "../shell/signals.ts";
import { readSeed } from "../shell/command.ts";
import type { Named } from "../../sim/report/report.ts";
import { serveJobs, WorkerProcess } from "./worker.ts";

/** Which seeds to run, and how. */
export interface Batch extends Named {
  readonly first: bigint;
  readonly runsMax: number;
  /** No seed starts after this time, in milliseconds of real time. */
  readonly msMax: number;
  /** Whether to start no more seeds after a failure. */
  readonly untilFailure: boolean;
  readonly jobs: number;
  readonly changes: Changes;
  readonly twice: boolean;
  /** Chooses runs besides the new seeds; default: there are only those. */
  readonly guide?: Guide | undefined;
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
  const endAt = performance.now() + batch.msMax;
  let count = 0;
  let seeds = 0;
  let failures = 0;
  const recordResult = async ({ moments = [], hits = [], ...result }: Covered) => {
    batch.lines?.add(hits);
    if (result.verdict === "fine") batch.guide?.learn(trialOf(batch, result), moments);
    if (!isFailure(result) || batch.interruption.signal.aborted) return show(result);
    show(failures++ < confirmedMax ? await confirm(batch, result) : result);
  };
  const next = (): Trial | undefined => {
    if (
      batch.interruption.signal.aborted || count >= batch.runsMax ||
      (batch.untilFailure && failures > 0)
    ) {
      return undefined;
    }
    if (count++ > 0 && performance.now() >= endAt) return undefined;
    return batch.guide?.next() ?? { seed: seedAfter(batch.first, seeds++), changes: batch.changes };
  };
  if (batch.jobs === 1 || batch.runsMax === 1) {
    for (let trial = next(); trial !== undefined; trial = next()) {
      await recordResult(runOne(batch, trial));
      await batch.interruption.look();
    }
    return;
  }
  using _listening = batch.interruption.listen();
  await Promise.all(Array.from({ length: batch.jobs }, () => runWorker(batch, next, recordResult)));
}

/** Runs a failed seed again in a fresh process, like a user who reproduces the failure. */
async function confirm(batch: Batch, failed: Result): Promise<Result> {
  if (failed.verdict === "determinism") return failed;
  const trials = [trialOf(batch, failed)];
  let confirmed = failed;
  await runWorker(
    { ...batch, twice: true },
    () => trials.pop(),
    ({ moments: _, hits: _hits, ...again }) => {
      confirmed = confirmFailure(failed, again);
    },
  );
  return confirmed;
}

async function runWorker(
  batch: Batch,
  next: () => Trial | undefined,
  recordResult: (result: Covered) => Promise<void> | void,
): Promise<void> {
  const { changes, twice, guide, lines, interruption } = batch;
  const flags = [
    ...formatChanges(changes),
    ...twice ? ["--check-determinism"] : [],
    ...guide ? ["--guided"] : [],
    ...lines ? ["--count-lines"] : [],
  ];
  await using worker = new WorkerProcess<string, Covered>(batch, flags, interruption.signal);
  const give = () => {
    const trial = next();
    if (trial) void worker.send(`${trial.seed} ${formatScript(trial.changes.script ?? [])}`.trim());
  };
  for (let i = 0; i < inFlight; i++) give();
  while (worker.waiting.length > 0) {
    const [seed] = worker.waiting;
    const result = await worker.receive(`Cannot run seed ${seed}: a process of the batch`);
    if (result === undefined) return;
    await recordResult(result);
    give();
  }
}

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
