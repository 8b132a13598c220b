// Runs many seeds of a scenario, on as many processes as there are processors. Each process runs whole seeds, so a
// result does not depend on the process that ran it.

import { messageOf } from "../../core/error.ts";
import { seedAfter } from "../../core/random.ts";
import { checkDeterminism, confirmFailure } from "../../sim/search/determinism.ts";
import { Coverage, type Guide, type Moment, type Trial } from "../../sim/search/guide.ts";
import type { Changes } from "../../sim/search/plan.ts";
import { formatChanges } from "../../sim/report/repeat_command.ts";
import { type Origin, originArguments } from "../../sim/report/repeat_command.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { isFailure } from "../../sim/report/summary.ts";
import type { Hits, LineCoverage } from "../../sim/simulate/lines/line_coverage.ts";
import { formatScript, parseScript } from "../../sim/faults/script.ts";
import { selfCommand } from "../shell/self.ts";
import { type Interruption, isStopCode } from "../shell/signals.ts";
import { readSeed } from "../shell/command.ts";
import { readLines, standardInput } from "../shell/terminal.ts";

/** Which seeds to run, and how. */
export interface Batch {
  readonly scenario: Scenario;
  /** As the user wrote it, to pass on to the processes. */
  readonly name: string;
  /** The old grid of a rehearsal, likewise. */
  readonly from?: Origin | undefined;
  readonly first: bigint;
  readonly runsMax: number;
  /** No seed starts after this time, in milliseconds of real time. */
  readonly msMax: number;
  /** Whether to start no more seeds after a failure. */
  readonly untilFailure: boolean;
  readonly jobs: number;
  readonly changes: Changes;
  readonly twice: boolean;
  /** See `Named.showsParts`. */
  readonly showsParts?: boolean;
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
  { name, from, changes, twice, guide, lines, interruption: { signal } }: Batch,
  next: () => Trial | undefined,
  recordResult: (result: Covered) => Promise<void> | void,
): Promise<void> {
  const flags = [
    ...originArguments(from),
    ...formatChanges(changes),
    ...twice ? ["--check-determinism"] : [],
    ...guide ? ["--guided"] : [],
    ...lines ? ["--count-lines"] : [],
  ];
  const { command, args } = selfCommand(["sim", name, "--worker", ...flags]);
  const child = new Deno.Command(command, { args, stdin: "piped", stdout: "piped", signal })
    .spawn();
  const seeds = child.stdin.getWriter();
  const encoder = new TextEncoder();
  const waiting: string[] = [];
  let closed: Promise<void> | undefined;
  const give = () => {
    if (closed !== undefined) return;
    const trial = next();
    if (trial === undefined) {
      closed = seeds.close();
      return;
    }
    const seed = `${trial.seed} ${formatScript(trial.changes.script ?? [])}`.trimEnd();
    waiting.push(seed);
    // Writing to an ended child fails; its end is noticed below.
    seeds.write(encoder.encode(`${seed}\n`)).catch(() => {});
  };
  for (let i = 0; i < inFlight; i++) give();
  for await (const line of readLines(child.stdout)) {
    // Agents may print something, too.
    if (!line.startsWith('{"scenario":')) continue;
    waiting.shift();
    await recordResult(JSON.parse(line));
    give();
  }
  await closed?.catch(() => {});
  const { code } = await child.status;
  // A signal from the terminal reaches every process, in any order.
  if (signal.aborted || isStopCode(code)) return;
  const [seed] = waiting;
  if (code !== 0 || seed !== undefined) {
    const what = seed === undefined ? "all seeds" : `seed ${seed}`;
    throw new Error(`Cannot run ${what}: a process of the batch ended with code ${code}`);
  }
}

/** Runs a process of a batch: reads seeds, one for each line and perhaps with a script, and writes a result for each. */
export async function work(batch: Batch): Promise<void> {
  const encoder = new TextEncoder();
  const output = Deno.stdout.writable.getWriter();
  for await (const line of readLines(standardInput())) {
    try {
      const [seed = "", script] = line.split(" ");
      const result = runOne(batch, trialOf(batch, { seed, script }));
      await output.write(encoder.encode(`${JSON.stringify(result)}\n`));
    } catch (error) {
      throw new Error(`Cannot run seed ${line}: ${messageOf(error)}`, { cause: error });
    }
  }
}
