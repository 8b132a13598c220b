// Finds runs that depend on the machine through a cached value. A package may read the machine once
// and keep the result, as Luxon does with the locale, so a second run in the same process would see
// no change. The first seeds with such reads therefore run again in processes that have only seen a
// different simulated machine.

import { type OtherRun, runOnOtherMachine, withKeptReads } from "../../sim/search/kept_reads.ts";
import { formatScript } from "../../sim/faults/script.ts";
import { formatChanges } from "../../sim/report/repeat_command.ts";
import type { SeedTrial } from "../../sim/search/guide.ts";
import type { Result } from "../../sim/search/run.ts";
import { type MachineTraits, otherMachineOf } from "../../sim/world/simulated_machine.ts";
import { type SeedBatch, trialOf } from "./trial.ts";
import { serveJobs, WorkerProcess } from "./worker.ts";

/** How many runs of a batch are checked. */
const checkedMax = 20;

interface Job {
  readonly seed: string;
  readonly script: string;
  readonly eventsMax: number;
}

export class KeptReadCheck implements AsyncDisposable {
  readonly #batch: SeedBatch;
  readonly #workers = new Map<MachineTraits, WorkerProcess<Job, OtherRun>>();
  #checked = 0;

  constructor(batch: SeedBatch) {
    this.#batch = batch;
  }

  /**
   * Repeats a passing run on the other machine. Returns its result, or a failure if they differ.
   */
  async judge(result: Result, trial: SeedTrial): Promise<Result> {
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

/** The main loop of a worker that runs each seed only on its other simulated machine. */
export function workOnOtherMachine(batch: SeedBatch): Promise<void> {
  return serveJobs((job: Job) =>
    runOnOtherMachine(batch.scenario, trialOf(batch, job), job.eventsMax)
  );
}
