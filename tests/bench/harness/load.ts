// Generates load, and times each call.

import { setTimeout as sleep } from "node:timers/promises";
import { percentile } from "../../../core/data/percentile.ts";
import { median } from "../../../master/bench/contest.ts";
import type { RowFigures, Settings } from "./benchmark.ts";
import { costOf, memoryMb } from "./usage.ts";

/** How calls arrive. */
export type Arrivals =
  /** Sends this many calls a second, whether or not earlier ones were answered. */
  | { readonly rate: number }
  /** Runs this many callers, each of which waits for its answer. */
  | { readonly callers: number };

export type TimedLoad = Arrivals & {
  readonly ms: number;
  readonly warmUpMs: number;
  /** Runs between the warm-up and the measurement. */
  readonly afterWarmUp?: () => Promise<void>;
};

/**
 * Makes one call, and checks its answer. In a mix, it returns the call's kind. No two open calls
 * have the same `caller`.
 */
export type LoadCall = (caller: number) => Promise<string | void>;

/** How late a timer may fire. Any further delay counts as latency, against coordinated omission. */
const timerSlackMs = 2;

/** Bounds the driver's memory. A call that has to wait for this limit is late. */
const openCallsMax = 5000;

/** Runs `callers` loops. Each makes the next call, by its number, while `hasMore` says so. */
export async function closedLoop(
  callers: number,
  hasMore: (begun: number) => boolean,
  call: (number: number, caller: number) => Promise<unknown>,
): Promise<void> {
  let begun = 0;
  await Promise.all(Array.from({ length: callers }, async (_, caller) => {
    while (hasMore(begun)) await call(begun++, caller);
  }));
}

/** Runs `callers` loops, which make one call for each item. */
export async function callForEach<Item>(
  callers: number,
  items: Iterable<Item>,
  call: (item: Item) => Promise<unknown>,
): Promise<void> {
  const iterator = items[Symbol.iterator]();
  const remaining = { [Symbol.iterator]: () => iterator };
  await Promise.all(Array.from({ length: callers }, async () => {
    for (const item of remaining) await call(item);
  }));
}

/** Begins calls as a Poisson process. A call that fails is an unhandled rejection. */
async function openLoop(
  rate: number,
  isDue: (at: number) => boolean,
  call: (beganAt: number, caller: number) => Promise<void>,
): Promise<void> {
  const drawGapMs = (): number => -Math.log1p(-Math.random()) * 1000 / rate;
  const open = new Set<Promise<unknown>>();
  for (let [dueAt, caller] = [performance.now(), 0]; isDue(dueAt); dueAt += drawGapMs()) {
    while (performance.now() < dueAt || open.size >= openCallsMax) await sleep(1);
    const beganAt = Math.min(performance.now(), dueAt + timerSlackMs);
    const answered: Promise<unknown> = call(beganAt, caller++).then(() => open.delete(answered));
    open.add(answered);
  }
  await Promise.all(open);
}

/** Resolves when the last call has been answered. */
function runLoad(
  arrivals: Arrivals,
  ms: number,
  call: (beganAt: number, caller: number) => Promise<void>,
): Promise<void> {
  const endAt = performance.now() + ms;
  if ("rate" in arrivals) return openLoop(arrivals.rate, (at) => at < endAt, call);
  const hasMore = (): boolean => performance.now() < endAt;
  return closedLoop(arrivals.callers, hasMore, (_, caller) => call(performance.now(), caller));
}

/** Sends `rate` calls a second until a job has ended, and returns their latencies in ms. */
export async function latenciesDuring(
  rate: number,
  job: Promise<unknown>,
  call: () => Promise<unknown>,
): Promise<number[]> {
  const latencies: number[] = [];
  let endAt = Infinity;
  await Promise.all([
    job.finally(() => endAt = performance.now()),
    openLoop(rate, (at) => at < endAt, async (beganAt) => {
      await call();
      latencies.push(performance.now() - beganAt);
    }),
  ]);
  return latencies;
}

/** Measures a load after its warm-up. `--ms` changes both durations by the same factor. */
export async function measureLoad(
  settings: Settings,
  load: TimedLoad,
  call: LoadCall,
): Promise<RowFigures> {
  const ms = settings.ms ?? load.ms;
  await runLoad(load, load.warmUpMs * ms / load.ms, async (_, caller) => void await call(caller));
  await load.afterWarmUp?.();
  const latencies: Record<string, number[]> = {};
  const { elapsedMs, processorUs } = await costOf(() =>
    runLoad(load, ms, async (beganAt, caller) => {
      const kind = await call(caller) ?? "";
      (latencies[kind] ??= []).push(performance.now() - beganAt);
    })
  );
  const all = Object.values(latencies).flat();
  const medians = Object.keys(latencies).filter((kind) => kind !== "").sort()
    .map((kind) => [`${kind} p50`, median(latencies[kind] ?? [])]);
  return {
    "calls a second": 1000 * all.length / elapsedMs,
    "p50, ms": percentile(all, 0.5) ?? 0,
    "p99": percentile(all, 0.99) ?? 0,
    "p99.9": percentile(all, 0.999) ?? 0,
    "servers' µs a call": processorUs / all.length,
    "MB": memoryMb(),
    ...Object.fromEntries(medians),
  };
}

/** Measures a job that runs once, and divides its cost by the `count` of its parts. */
export async function measureEach(count: number, job: () => Promise<unknown>): Promise<RowFigures> {
  const { elapsedMs, processorUs } = await costOf(job);
  return { "processor µs each": processorUs / count, "elapsed µs each": 1000 * elapsedMs / count };
}
