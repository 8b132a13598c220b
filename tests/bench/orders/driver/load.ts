// Generates the load of a row, and times each call.

import { setTimeout as sleep } from "node:timers/promises";
import { drawMixed, type Orders } from "../../peers/program/orders.ts";
import type { LoadRow } from "../rows.ts";

/** The latency of each call, in ms. */
export type Latencies = Record<"read" | "update" | "page", number[]>;

/** How late a timer may fire. Any further delay counts as latency, against coordinated omission. */
const timerSlackMs = 2;

/** Bounds the driver's memory. A call that has to wait for this limit is late. */
const openCallsMax = 5000;

/** Runs `callers` loops. Each makes the next call, by its number, while `hasMore` says so. */
export async function closedLoop(
  callers: number,
  hasMore: (begun: number) => boolean,
  call: (number: number) => Promise<void>,
): Promise<void> {
  let begun = 0;
  const loop = async (): Promise<void> => {
    while (hasMore(begun)) await call(begun++);
  };
  await Promise.all(Array.from({ length: callers }, loop));
}

/** Begins calls as a Poisson process. A call that fails is an unhandled rejection. */
async function openLoop(
  { rate, endAt }: { readonly rate: number; readonly endAt: number },
  call: (beganAt: number) => Promise<void>,
): Promise<void> {
  const drawGapMs = (): number => -Math.log1p(-Math.random()) * 1000 / rate;
  const open = new Set<Promise<unknown>>();
  for (let dueAt = performance.now(); dueAt < endAt; dueAt += drawGapMs()) {
    while (performance.now() < dueAt || open.size >= openCallsMax) await sleep(1);
    const beganAt = Math.min(performance.now(), dueAt + timerSlackMs);
    const answered: Promise<unknown> = call(beganAt).then(() => open.delete(answered));
    open.add(answered);
  }
  await Promise.all(open);
}

/** Resolves when the last call has been answered. */
export async function runLoad(
  orders: Orders,
  { rate, calls = 1, work, seconds }: LoadRow,
): Promise<Latencies> {
  const latencies: Latencies = { read: [], update: [], page: [] };
  const endAt = performance.now() + 1000 * seconds;
  const call = async (beganAt: number): Promise<void> => {
    const kind = work === "mixed" ? drawMixed() : work;
    await orders[kind]();
    latencies[kind].push(performance.now() - beganAt);
  };
  if (rate !== undefined) await openLoop({ rate, endAt }, call);
  else await closedLoop(calls, () => performance.now() < endAt, () => call(performance.now()));
  return latencies;
}
