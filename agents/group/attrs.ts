// The attrs of a replica in a grid, with their defaults.

import { z } from "zod";
import { lengths } from "../../core/data/lengths.ts";
import { replicaTimes } from "../../core/grid/timing.ts";
import { agentIdAttr } from "../ids.ts";
import type { Machines } from "../machine/machine.ts";
import { replicasMax } from "./protocol.ts";

/** The founders of a group, in the order in which they take turns as primary. */
export const replicasAttr = z.array(agentIdAttr).min(1).max(replicasMax).refine(
  (replicas) => new Set(replicas).size === replicas.length,
  "expected each replica once",
);

export const viewChangeMsAttr = z.int().min(1).max(600_000).default(replicaTimes.viewChangeMs)
  .describe(
    "How long to wait for a silent leader before replacing it; up to half as much is added at random. Unless it is set, a leader on an open link gets a second",
  );

/** The schema of a replica's attrs, for the given machines. */
export function replicaAttrs(machines: Machines) {
  const names = [...machines.keys()];
  return z.strictObject({
    replicas: replicasAttr
      .describe("The founding members; a replica that is not listed is a spare"),
    machine: z.enum(names, `expected one of ${names.join(", ")}`)
      .describe("What is replicated"),
    // `bootstrap` may be true only at the group's first start. After that, an empty disk means that
    // the disk was lost.
    bootstrap: z.boolean().default(false)
      .describe(
        "Whether it may begin with an empty disk; Ovid sets it when it is told that the group is new",
      ),
    viewChangeMs: viewChangeMsAttr,
    heartbeatMs: z.int().min(1).max(60_000).default(replicaTimes.heartbeatMs)
      .describe("How often a leader shows that it is alive; an idle one does so half as often"),
    idleMs: z.int().min(0).max(600_000).optional()
      .describe(
        "Lets an idle leader wait this long between heartbeats, at most ten times heartbeatMs; it is then missed only after twice that",
      ),
    resendMs: z.int().min(1).max(60_000).default(replicaTimes.resendMs)
      .describe("How long to wait for an answer before sending again"),
    batch: z.strictObject({
      operations: z.int().min(1).max(10_000).default(256)
        .describe("How many operations one message may carry; 1 turns batching off"),
      prepares: z.int().min(1).max(1000).default(1)
        .describe(
          "How many messages may be in progress before further operations wait for the next batch",
        ),
    }).prefault({})
      .describe("How operations are batched"),
    checkpointOperations: z.int().min(1).max(1_000_000).default(1000)
      .describe("How many operations are executed between two checkpoints"),
    keepOperations: z.int().min(0).max(1_000_000).default(1000)
      .describe(
        "How many operations before a checkpoint stay in the log, for replicas that are slightly behind",
      ),
    partLength: z.int().min(100).max(lengths.part).default(lengths.part)
      .describe("How many characters of the log or of a checkpoint one message carries"),
    leaseMs: z.int().min(0).max(60_000).optional()
      .describe(
        "Lets a leader read under a lease of this length, which relies on clocks; with 0, reads go through the log. Unless it is set, a round of heartbeats confirms them",
      ),
    clockDriftPpm: z.int().min(0).max(500_000).default(10_000)
      .describe(
        "The largest error of any box's clock, in millionths; leases rely on it",
      ),
  });
}

/** A replica's attrs. */
export type ReplicaAttrs = z.infer<ReturnType<typeof replicaAttrs>>;
