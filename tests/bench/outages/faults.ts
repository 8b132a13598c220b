// The faults, in the order of the table. Each begins on a new grid, and the trial repairs it.

import { setTimeout as sleep } from "node:timers/promises";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { clients, drop, partition } from "./firewall.ts";
import type { Grid, Roles } from "./grid.ts";
import type { Traffic } from "./traffic.ts";

/** What a fault acts on. */
export interface Target extends Roles {
  readonly grid: Grid;
  readonly traffic: Traffic;
  readonly random: Random;
}

/** What became of a call whose handler computes for long. */
export interface SlowCall {
  /** "answered", "doubled" or "failed". */
  readonly outcome: string;
  readonly ms: number;
}

export interface Fault {
  /** The name for `--rows`. */
  readonly name: string;
  /** The words in the help. */
  readonly title: string;
  cause(target: Target): void | Promise<void | SlowCall>;
}

/** The faults that a storm draws from. */
const simpleFaults: readonly Fault[] = [{
  name: "kill leader",
  title: "the leader's process is killed",
  cause: ({ grid, leader }) => grid.kill(leader),
}, {
  name: "kill follower",
  title: "a follower's process is killed",
  cause: ({ grid, followers }) => grid.kill(followers[0]),
}, {
  name: "freeze leader",
  title: "the leader's process freezes",
  cause: ({ grid, leader }) => grid.freeze(leader),
}, {
  name: "lose leader",
  title: "the leader's machine is lost",
  cause: ({ grid, leader }) => grid.loseMachines(leader),
}, {
  name: "lose follower",
  title: "a follower's machine is lost",
  cause: ({ grid, followers }) => grid.loseMachines(followers[0]),
}, {
  name: "part leader",
  title: "the leader is cut off from both followers",
  cause: ({ leader, followers }) => partition([leader], followers),
}, {
  name: "deaf leader",
  title: "packets from the followers to the leader are lost",
  cause: ({ leader, followers: [one, other] }) => drop([one, leader], [other, leader]),
}, {
  name: "mute leader",
  title: "packets from the leader to the followers are lost",
  cause: ({ leader, followers: [one, other] }) => drop([leader, one], [leader, other]),
}, {
  name: "bridge",
  title: "the leader is cut off from one follower",
  cause: ({ leader, followers }) => partition([leader], [followers[0]]),
}, {
  name: "part clients from leader",
  title: "the leader is cut off from the clients",
  cause: ({ leader }) => partition([leader], [clients]),
}, {
  name: "disk 150 ms leader",
  title: "the leader's disk takes 150 ms to sync",
  cause: ({ grid, leader }) => grid.diskOf(leader).delaySyncs(150),
}, {
  name: "disk 500 ms leader",
  title: "the leader's disk takes 500 ms to sync",
  cause: ({ grid, leader }) => grid.diskOf(leader).delaySyncs(500),
}, {
  name: "disk 500 ms follower",
  title: "a follower's disk takes 500 ms to sync",
  cause: ({ grid, followers }) => grid.diskOf(followers[0]).delaySyncs(500),
}, {
  name: "disk hung leader",
  title: "the leader's disk hangs",
  cause: ({ grid, leader }) => grid.diskOf(leader).hang(),
}, {
  name: "disk hung follower",
  title: "a follower's disk hangs",
  cause: ({ grid, followers }) => grid.diskOf(followers[0]).hang(),
}, {
  name: "disk full leader",
  title: "the leader's disk is full",
  cause: ({ grid, leader }) => grid.diskOf(leader).fill(),
}];

export const faults: readonly Fault[] = [
  { name: "none", title: "no fault", cause() {} },
  ...simpleFaults,
  {
    name: "600 kB, lose leader",
    title: "the leader's machine is lost after a write of 600 kB",
    async cause({ grid, leader }) {
      await writeLarge(grid, 600_000);
      await grid.loseMachines(leader);
    },
  },
  {
    name: "power cut in a sync",
    title: "all machines lose power, and two start again at once",
    cause: cutPower,
  },
  {
    name: "handler 200 ms",
    title: "a handler computes for 200 ms",
    cause: ({ grid }) => compute(grid, 200),
  },
  {
    name: "handler 2 s",
    title: "a handler computes for 2 s",
    cause: ({ grid }) => compute(grid, 2000),
  },
  {
    name: "handler 8 s",
    title: "a handler computes for 8 s",
    cause: ({ grid }) => compute(grid, 8000),
  },
  {
    name: "endless loop",
    title: "a handler never returns",
    async cause({ grid }) {
      const [call] = await Promise.all([compute(grid, 1e9), sleep(15_000)]);
      return call;
    },
  },
  {
    name: "lose leader, handler 200 ms",
    title: "the leader's machine is lost, then a handler takes 200 ms",
    async cause({ grid, leader }) {
      await grid.loseMachines(leader);
      return await compute(grid, 200);
    },
  },
  { name: "storm", title: "twelve rounds of random faults, up to two at once", cause: storm },
];

async function compute(grid: Grid, ms: number): Promise<SlowCall> {
  await using client = grid.newClient({ deadlineMs: 60_000 });
  const startedAt = performance.now();
  const outcome = await client.ask({ type: "compute", key: "slow", ms })
    .then(({ items }) => items.length === 1 ? "answered" : "doubled", () => "failed");
  return { outcome, ms: performance.now() - startedAt };
}

async function writeLarge(grid: Grid, length: number): Promise<void> {
  await using client = grid.newClient({ deadlineMs: 60_000 });
  await client.ask({ type: "append", key: "large", value: 0, padding: "x".repeat(length) });
  await client.ask({ type: "remove", key: "large" });
}

/** Only one follower has the last writes on its disk, and the other boxes go on without it. */
async function cutPower({ grid, leader, followers }: Target): Promise<void> {
  const behind = [leader, followers[1]];
  for (const box of behind) grid.diskOf(box).hang();
  await sleep(300);
  await grid.loseMachines(...grid.addresses);
  await grid.repair(behind);
}

async function storm({ grid, traffic, random }: Target): Promise<void> {
  for (let round = 0; round < 12; round++) {
    for (const box of grid.addresses) grid.diskOf(box).delaySyncs(pick(random, [2, 10, 40]) ?? 2);
    // The large write only adds to the load, and may fail.
    if (round === 9) writeLarge(grid, 3_000_000).catch(() => {});
    await traffic.awaitAnswers(randomInteger(random, 100, 299));
    const target = { grid, traffic, random, ...grid.roles() };
    for (const fault of new Set([pick(random, simpleFaults), pick(random, simpleFaults)])) {
      await fault?.cause(target);
      await sleep(randomInteger(random, 0, 899));
    }
    await grid.repair();
  }
}
