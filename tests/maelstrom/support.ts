// Runs nodes for a short time, under every fault of the network.

import { seededRandom } from "../../core/random.ts";
import { type MaelstromReport, type MaelstromRunOptions, run } from "../../master/maelstrom/run.ts";
import { arrange } from "../../master/maelstrom/workload.ts";
import { workloads } from "../../master/maelstrom/workloads/all.ts";
import { projectPath } from "../e2e/shared/support.ts";

/** The nodes of all workloads in JavaScript. */
export const nodeFile: string = projectPath("tests/maelstrom/node.js");

/** Runs a workload, by default with its right node in JavaScript. */
export function runNodes(
  name: string,
  options: Partial<MaelstromRunOptions> = {},
): Promise<MaelstromReport> {
  const workload = workloads.get(name);
  if (workload === undefined) throw new Error(`There is no workload ${name}`);
  return run({
    workload,
    command: "node",
    args: [nodeFile, name],
    nodeCount: 3,
    random: seededRandom(1n),
    timeLimitMs: 1000,
    rate: 300,
    clientCount: 6,
    latency: { meanMs: 3, distribution: "exponential" },
    loss: 0.1,
    partitionMs: 300,
    recoveryMs: 3000,
    availability: 0,
    topology: (nodes) => arrange(nodes, "grid"),
    signal: new AbortController().signal,
    onLog: () => {},
    ...options,
  });
}
