// The nemesis: it partitions the network, and kills or pauses nodes. Each kind of fault comes and
// goes on its own.

import { drawSome } from "../../sim/world/chance.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { pause } from "../../transport/pause.ts";
import type { NodeCluster } from "./cluster.ts";
import type { MaelstromBody } from "./message.ts";
import type { CutLink } from "./network.ts";

/**
 * For each kind of fault, its mean duration, which is also the mean time until the next; undefined
 * for no such fault.
 */
export interface NemesisOptions {
  readonly random: Random;
  /**
   * How long clients send requests and faults occur. The run lasts longer if the first fault needs
   * it.
   */
  readonly timeLimitMs: number;
  readonly partitionMs: number | undefined;
  readonly killMs?: number | undefined;
  readonly pauseMs?: number | undefined;
}

/** How many faults of each kind there were. One may strike several nodes. */
export interface FaultCounts {
  readonly partitions: number;
  readonly kills: number;
  readonly pauses: number;
}

/** Causes a fault, and returns the function that ends it. */
type Fault = () => Promise<() => unknown> | (() => unknown);

/** The run whose nodes get the faults. */
interface Target {
  /** The request that a restarted node gets after `init`. */
  readonly setup: MaelstromBody | undefined;
  /** Resolves once each client that has begun has finished its first operation. */
  readonly firstOperations: () => Promise<unknown>;
  /** The nemesis aborts this when the time is up, and stops early if other code aborts it. */
  readonly timeUp: AbortController;
}

/**
 * Causes faults until the time is up, and resolves once the last has ended.
 *
 * However short the run is, its clients see the nodes before, during and after one fault of each
 * kind. For nodes that are slow to answer or to start again, the run goes on beyond its time limit.
 */
export async function runNemesis(
  cluster: NodeCluster,
  { setup, firstOperations, timeUp }: Target,
  options: NemesisOptions,
): Promise<FaultCounts> {
  const { random, timeLimitMs } = options;
  const { ids, network } = cluster;
  const signal = AbortSignal.any([cluster.signal, timeUp.signal]);
  const wait = (meanMs: number) => pause(meanMs * (0.5 + random()), signal);
  const strike = async (fault: Fault, meanMs: number): Promise<number> => {
    if (signal.aborted) return 0;
    const end = await fault();
    await wait(meanMs);
    await end();
    return 1;
  };
  /** The run lasts until all of these have resolved. */
  const awaited: Promise<unknown>[] = [pause(timeLimitMs, signal)];
  const repeat = async (meanMs: number | undefined, fault: Fault): Promise<number> => {
    if (meanMs === undefined) return 0;
    // Even with the longest random waits, the first fault ends within three quarters of the time
    // limit.
    const first = wait(Math.min(meanMs, timeLimitMs / 6))
      .then(firstOperations)
      .then(() => strike(fault, Math.min(meanMs, timeLimitMs / 3)));
    awaited.push(first.then(() => pause(Math.min(meanMs, timeLimitMs / 4), signal)));
    let count = await first;
    while (!signal.aborted) {
      await wait(meanMs);
      count += await strike(fault, meanMs);
    }
    return count;
  };
  const [partitions, kills, pauses] = await Promise.all([
    repeat(options.partitionMs, () => {
      network.divide(drawCuts(ids, random));
      return () => network.heal();
    }),
    repeat(options.killMs, async () => {
      const victims = drawVictims(ids, random);
      await Promise.all(victims.map((id) => cluster.kill(id)));
      return () => Promise.all(victims.map((id) => cluster.restart(id, setup)));
    }),
    repeat(options.pauseMs, () => {
      const victims = drawVictims(ids, random);
      for (const id of victims) cluster.suspend(id, "paused");
      return () => victims.forEach((id) => cluster.suspend(id, "resumed"));
    }),
    Promise.all(awaited).then(() => timeUp.abort()),
  ]);
  return { partitions, kills, pauses };
}

/** Draws a partition of two or more nodes: two sides of any size, or, one time in three, a ring. */
export function drawCuts(nodes: readonly string[], random: Random): CutLink[] {
  const order = drawSome(random, nodes, nodes.length);
  // A ring needs four nodes, since in a ring of three each node is next to all others.
  if (nodes.length > 3 && random() < 1 / 3) return ringCuts(order);
  const side = order.splice(0, randomInteger(random, 1, nodes.length - 1));
  return side.flatMap((a) => order.map((b): CutLink => [a, b]));
}

/**
 * The cuts that let each node reach only its nearest neighbours in a ring. Each then sees a
 * majority, and no two see the same one.
 */
export function ringCuts(ring: readonly string[]): CutLink[] {
  const reach = Math.ceil(Math.floor(ring.length / 2) / 2);
  return ring.flatMap((a, from) =>
    ring.filter((_, to) => to - from > reach && ring.length - (to - from) > reach)
      .map((b): CutLink => [a, b])
  );
}

/** Picks a random, non-empty subset of the nodes. */
function drawVictims(nodes: readonly string[], random: Random): string[] {
  return drawSome(random, nodes, nodes.length).slice(0, randomInteger(random, 1, nodes.length));
}
