// How long each fault stops a service. The driver runs in namespaces of its own for the network, mounts and
// processes. When it ends, however that happens, the kernel removes its boxes, disks and firewall.

import type { BenchContender, Benchmark } from "./harness/benchmark.ts";
import { buildPreload, syncDelaySource } from "./harness/sync_delay.ts";
import { faults } from "./outages/faults.ts";
import type { GridOptions } from "./outages/grid.ts";
import { runTrial } from "./outages/trial.ts";

const protocol = (consensus: string, title: string): BenchContender<GridOptions> => ({
  name: consensus,
  title,
  needs: {
    ovid: true,
    programs: ["cc", "nft", "mount"],
    namespaces: ["--mount", "--pid", "--mount-proc", "--kill-child"],
  },
  start(site) {
    const preload = buildPreload(site, ["outages/synced_length.c", syncDelaySource]);
    return Promise.resolve({ consensus, preload });
  },
});

export const benchmark: Benchmark<GridOptions> = {
  summary: "How long each fault stops a service on three boxes, and whether its data stay right",
  details:
    `Each row causes a fault on new boxes under a light load, and takes 15 to 60 s. Each box has a tmpfs
whose syncs take 2 ms. This needs root. The columns count from the fault until 3 s after its repair:
  longest call  The longer of write and read, which are the longest calls of their kinds
  rate          The writes a second during the fault, as a share of those before it
  errors        The calls that failed, and were repeated
  violations    Lost or doubled writes, stale or uncommitted reads, stuck calls, and boxes that ended
  slow call     The time of the call whose handler is slow; runs is how often that handler began`,
  runtime: "deno",
  rounds: 1,
  contenders: [protocol("vr", "Viewstamped Replication"), protocol("paxos", "Multi-Paxos")],
  rows: faults.map((fault) => ({
    name: fault.name,
    title: fault.title,
    measure: (options, site) => runTrial(fault, options, site),
  })),
};
