// The turn of one contender, on Node. It takes a `Plan` as its argument, and prints the figures of
// all rows as JSON. A failed call or a wrong answer ends it.

import process from "node:process";
import { whenReady } from "../../peers/program/clients.ts";
import { Orders } from "../../peers/program/orders.ts";
import type { Figures, Plan } from "../plan.ts";
import { type LoadRow, titleOf } from "../rows.ts";
import { closedLoop, runLoad } from "./load.ts";
import { startOvid } from "./ovid.ts";
import { startPostgres } from "./postgres.ts";
import { Servers } from "./servers.ts";
import type { Service } from "./service.ts";
import { memoryMb, processorUs } from "./usage.ts";

/** How much longer than planned a step may take. PostgreSQL's client has no deadline. */
const patienceSeconds = 600;
const warmUpSecondsMax = 2;

const plan: Plan = JSON.parse(process.argv[2] ?? "");
const servers = new Servers(plan);
let watchdog: ReturnType<typeof setTimeout> | undefined;
let isAborting = false;

async function abort(reason: unknown): Promise<void> {
  if (isAborting) return;
  isAborting = true;
  console.error(`${reason}\nThe servers' log ends with:\n${servers.logTail}`);
  await servers.crash();
  process.exit(1);
}

function beginStep(title: string, seconds = 0): void {
  console.error(`${plan.product} x ${plan.copies}: ${title}`);
  clearTimeout(watchdog);
  watchdog = setTimeout(() => abort(`Timed out: ${title}`), 1000 * (seconds + patienceSeconds));
}

const quantile = (values: readonly number[], share: number): number | undefined =>
  Float64Array.from(values).sort()[Math.floor(share * values.length)];

const forAllOrders = (call: (number: number) => Promise<void>): Promise<void> =>
  closedLoop(256, (begun) => begun < plan.orders, call);

/** Reads no real order, so that no wrong answer is retried. */
const whenServing = ({ shop }: Service): Promise<void> => whenReady(() => shop.read("absent"));

async function measureLoad(service: Service, orders: Orders, row: LoadRow): Promise<Figures> {
  servers.delaySyncs(row.syncMs);
  // A majority may serve while the last box is still starting.
  await whenReady(async () => await service.countElections?.());
  const electionsBefore = await service.countElections?.() ?? 0;
  await runLoad(orders, { ...row, seconds: Math.min(row.seconds / 4, warmUpSecondsMax) });
  const usBefore = processorUs(servers.pids);
  const beganAt = performance.now();
  const latencies = await runLoad(orders, row);
  const seconds = (performance.now() - beganAt) / 1000;
  const usedUs = processorUs(servers.pids) - usBefore;
  servers.delaySyncs(0);
  const all = Object.values(latencies).flat();
  return {
    "calls a second": all.length / seconds,
    "p50, ms": quantile(all, 0.5),
    "p99": quantile(all, 0.99),
    "p99.9": quantile(all, 0.999),
    ...row.work === "mixed" && {
      "read p50": quantile(latencies.read, 0.5),
      "update p50": quantile(latencies.update, 0.5),
      "page p50": quantile(latencies.page, 0.5),
    },
    "servers' µs a call": usedUs / all.length,
    "MB": memoryMb(servers.pids),
    "elections": service.countElections && await service.countElections() - electionsBefore,
  };
}

async function measureCrash(service: Service, orders: Orders): Promise<Figures> {
  await servers.crash();
  const beganAt = performance.now();
  service.restart();
  await whenServing(service);
  const readMs = performance.now() - beganAt;
  await orders.update();
  const updateMs = performance.now() - beganAt;
  await forAllOrders((number) => orders.readOne(number));
  return { "first read, ms": readMs, "first update, ms": updateMs, "MB": memoryMb(servers.pids) };
}

async function measureRows(): Promise<Figures[]> {
  beginStep("starting");
  const service = await (plan.product === "Ovid" ? startOvid : startPostgres)(plan, servers);
  await whenServing(service);
  beginStep(`creating ${plan.orders} orders`, plan.orders / 1000);
  const orders = new Orders(service.shop, plan.orders);
  await forAllOrders((number) => orders.create(number));
  // Lets both sides compile the code of all calls.
  await closedLoop(16, (begun) => begun < plan.orders / 10, () => orders.mixed());
  await service.settle();
  const figures: Figures[] = [];
  for (const row of plan.rows) {
    beginStep(titleOf(row), row === "crash" ? 0 : row.seconds);
    figures.push(
      await (row === "crash" ? measureCrash(service, orders) : measureLoad(service, orders, row)),
    );
  }
  return figures;
}

for (const event of ["uncaughtException", "SIGINT", "SIGTERM"]) process.on(event, abort);
const figures = await measureRows();
await servers.crash();
if (!isAborting) process.stdout.write(JSON.stringify(figures), () => process.exit());
