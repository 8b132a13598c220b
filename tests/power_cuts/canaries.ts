// Trials in which one safeguard is missing. Each must lose an acknowledged write, and its
// `control`, which has the safeguard, must not.

import type { Fault } from "./faults.ts";
import { storeNames } from "./scenes.ts";
import type { Trial } from "./trial.ts";

export interface Canary {
  readonly control: Omit<Trial, "boxes">;
  readonly flaw: Pick<Trial, "unwritten" | "unsynced">;
}

const scene = "a paced flush";
const failedCommit: Fault = { operation: "sync", name: storeNames.log, count: 2, error: "EIO" };
const failedCheckpoint: Fault = {
  operation: "sync",
  name: storeNames.main,
  count: 1,
  error: "EIO",
};

export const canaries = {
  // The reader holds back the checkpoint, which would copy the dropped pages from the cache.
  "a start does not write the log again": {
    control: { scene, faults: [failedCommit], neighbour: "reads" },
    flaw: { unwritten: "*-wal" },
  },
  "the index is not reset, and another process keeps it": {
    control: { scene, faults: [failedCheckpoint], neighbour: "idles" },
    flaw: { unwritten: "*-shm" },
  },
  "the index is not reset, and another process makes a checkpoint": {
    control: { scene, faults: [failedCheckpoint], neighbour: "writable" },
    flaw: { unwritten: "*-shm" },
  },
  "a store's log is not synced": {
    control: { scene, faults: [], neighbour: "reads" },
    flaw: { unsynced: storeNames.log },
  },
  "a store's main file is not synced": {
    control: { scene: "a stop in a flush", faults: [] },
    flaw: { unsynced: storeNames.main },
  },
  "the journal is not synced": {
    control: { scene: "a compaction", faults: [], cuts: "all" },
    flaw: { unsynced: "journal-#" },
  },
  "the journal's folder is not synced": {
    control: { scene: "a compaction", faults: [] },
    flaw: { unsynced: "journal" },
  },
  "a backup's snapshot is not synced": {
    control: { scene: "a backup", faults: [] },
    flaw: { unsynced: "snapshot-#" },
  },
} as const satisfies Record<string, Canary>;
