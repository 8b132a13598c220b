// A short tour of the failed calls and power cuts that ../nightly/ searches through.

import { assert, assertEquals } from "@std/assert";
import { canaries } from "../canaries.ts";
import { recorderTest } from "../recording.ts";
import { storeNames } from "../scenes.ts";
import { runTrial, type Trial } from "../trial.ts";

const logCanary = canaries["a start does not write the log again"];
const indexCanary = canaries["the index is not reset, and another process keeps it"];
const syncCanary = canaries["a store's main file is not synced"];
const [failedCommit] = logCanary.control.faults;
const [failedCheckpoint] = indexCanary.control.faults;

const tour: Record<string, Trial> = {
  "a failed commit beside a reader": { boxes: 1, ...logCanary.control },
  "a failed checkpoint beside an idle process": { boxes: 1, ...indexCanary.control },
  "a failed commit, and a full disk in the next start": {
    boxes: 1,
    scene: "a paced flush",
    faults: [failedCommit, {
      operation: "write",
      name: storeNames.main,
      count: 1,
      error: "ENOSPC",
    }],
  },
  "a failed checkpoint in a stop": { boxes: 1, ...syncCanary.control, faults: [failedCheckpoint] },
  "a backup": { boxes: 1, scene: "a backup", faults: [] },
  "a backup that cannot delete the log of its store": {
    boxes: 1,
    scene: "a backup",
    faults: [{ operation: "remove", name: storeNames.log, count: 1, error: "EIO" }],
  },
  "a failed checkpoint on three boxes, whose stores another process closes": {
    boxes: 3,
    ...indexCanary.control,
    neighbour: "writable",
  },
  "a start in which no replica can open its store": {
    boxes: 3,
    scene: "a stop with a full log",
    faults: [{ operation: "create", name: storeNames.log, count: 1, error: "EIO" }],
  },
};

for (const [name, trial] of Object.entries(tour)) {
  recorderTest(`no acknowledged write is lost by a power cut after ${name}`, async () => {
    const { hasStruck, loss } = await runTrial(trial);
    assertEquals({ hasStruck, loss }, { hasStruck: true, loss: undefined });
  });
}

for (const [name, canary] of Object.entries(canaries)) {
  if (![logCanary, indexCanary, syncCanary].some((each) => each === canary)) continue;
  recorderTest(`canary: a write is lost if ${name}`, async () => {
    const { loss } = await runTrial({ boxes: 1, ...canary.control, ...canary.flaw });
    assert(loss !== undefined, "nothing is lost");
  });
}
