// A package may read the machine once and keep the value, as Luxon does with the locale. A repeated run in the same
// process cannot vary that. So the first seeds with reads also run in processes that have only seen another machine.

import { type OtherRun, runOnOtherMachine, withKeptReads } from "../../sim/search/kept_reads.ts";
import { formatScript } from "../../sim/faults/script.ts";
import { formatChanges } from "../../sim/report/repeat_command.ts";
import type { Trial } from "../../sim/search/guide.ts";
import type { Result } from "../../sim/search/run.ts";
import { type Machine, otherMachineOf } from "../../sim/world/simulated_machine.ts";
import { type Batch, trialOf } from "./trial.ts";
import { serveJobs, WorkerProcess } from "./worker.ts";

/** How many runs of a batch are checked. */
const checkedMax = 20;

interface Job {
  readonly seed: string;
  readonly script: string;
  readonly eventsMax: number;
}

export class KeptReadCheck implements AsyncDisposable {
  readonly #batch: Batch;
  readonly #workers = new Map<Machine, WorkerProcess<Job, OtherRun>>();
  #checked = 0;

  constructor(batch: Batch) {
    this.#batch = batch;
  }

  /** The result of a fine run, or a failure if it differs on the other machine. */
  async judge(result: Result, trial: Trial): Promise<Result> {
    if (this.#checked++ >= checkedMax) return result;
    const batch = this.#batch;
    const flags = [...formatChanges(batch.changes), "--other-machine"];
    const worker = this.#workers.getOrInsertComputed(
      otherMachineOf(trial.seed),
      () => new WorkerProcess(batch, flags, batch.interruption.signal),
    );
    const { seed, events: eventsMax } = result;
    const job = { seed, script: formatScript(trial.changes.script ?? []), eventsMax };
    const run = () => worker.ask(job, `Cannot repeat seed ${seed}: a process of the batch`);
    return await withKeptReads(batch.scenario, trial, result, run);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const worker of this.#workers.values()) await worker[Symbol.asyncDispose]();
  }
}

/** Runs a process that sees only the other machine of its seeds. */
export function workOnOtherMachine(batch: Batch): Promise<void> {
  return serveJobs((job: Job) =>
    runOnOtherMachine(batch.scenario, trialOf(batch, job), job.eventsMax)
  );
}
