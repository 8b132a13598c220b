// An operator's jobs on many orders, in Ovid and in PostgreSQL, and the latency of calls meanwhile.

import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { percentile } from "../../core/data/percentile.ts";
import { ovidAdmin } from "./admin/ovid.ts";
import { postgresAdmin } from "./admin/postgres.ts";
import type { AdminJob, AdminJobName, AdminProduct } from "./admin/product.ts";
import type { Benchmark, BenchRow, RowFigures, TurnSite } from "./harness/benchmark.ts";
import { latenciesDuring } from "./harness/load.ts";
import { costOf, memoryMb, peakMbOf } from "./harness/usage.ts";
import { orderCountOf } from "./lists/orders.ts";
import { customerOf, keyOf, statuses } from "./orders/orders.ts";
import { postgresNeeds } from "./peers/postgres.ts";

/** A product that has all its orders. */
interface Service {
  readonly product: AdminProduct;
  readonly importFigures: RowFigures;
}

/** @param count How many orders the job reads or changes. */
async function measureJob(
  product: AdminProduct,
  name: AdminJobName,
  count: number,
): Promise<RowFigures> {
  const beforeMb = memoryMb();
  const job = await product.jobs[name]();
  let [elapsedMs, peakMb] = [NaN, NaN];
  const { processorUs } = await costOf(async () => {
    peakMb = await peakMbOf(async () => {
      ({ elapsedMs } = await costOf(job.run));
      if (writingJobs.includes(name)) await product.awaitWrites?.();
    });
  });
  await job.verify();
  await product.maintain?.();
  return {
    "processor µs an order": processorUs / count,
    "elapsed µs an order": 1000 * elapsedMs / count,
    "MB before": beforeMb,
    "peak MB": peakMb,
  };
}

const writingJobs: readonly AdminJobName[] = ["import", "send-where", "rebuild", "upgrade"];

async function fill(product: AdminProduct, site: TurnSite): Promise<Service> {
  return { product, importFigures: await measureJob(product, "import", orderCountOf(site)) };
}

const jobRow = (name: AdminJobName, title: string, share = 1): BenchRow<Service> => ({
  name,
  title,
  measure: ({ product }, site) => measureJob(product, name, share * orderCountOf(site)),
});

const rate = 1000;
const loadMs = 10_000;

/** The p99 of seven reads to three updates, until a job has ended. */
async function p99During(
  product: AdminProduct,
  site: TurnSite,
  job: Promise<unknown>,
): Promise<number> {
  const count = orderCountOf(site);
  const latencies = await latenciesDuring(rate, job, async () => {
    const number = randomInt(count);
    if (randomInt(10) < 3) await product.move(keyOf(number), `${Math.random()}`.padEnd(60));
    else assert.equal(await product.customerOf(keyOf(number)), customerOf(number, count));
  });
  return percentile(latencies, 0.99) ?? 0;
}

/** The figures of a load without a job, and then with one. */
async function measureCalls(
  product: AdminProduct,
  site: TurnSite,
  prepare: () => Promise<AdminJob>,
): Promise<RowFigures> {
  const ms = site.ms ?? loadMs;
  await p99During(product, site, sleep(ms / 2));
  const beforeMs = await p99During(product, site, sleep(ms));
  const job = await prepare();
  let duringMs = NaN;
  const { elapsedMs } = await costOf(async () => {
    duringMs = await p99During(product, site, job.run());
  });
  await job.verify();
  return {
    "p99 before, ms": beforeMs,
    "p99 during": duringMs,
    "during : before": duringMs / beforeMs,
    "job, ms": elapsedMs,
  };
}

const callsDuringBackups: BenchRow<Service> = {
  name: "calls-backup",
  title: `the p99 at ${rate} calls a second, while backups follow each other`,
  measure: ({ product }, site) =>
    measureCalls(product, site, async () => {
      const { run, verify } = await product.jobs.backup();
      const repeat = async (): Promise<void> => {
        const endAt = performance.now() + (site.ms ?? loadMs);
        while (performance.now() < endAt) await run();
      };
      return { run: repeat, verify };
    }),
};

const callsDuringRebuild: BenchRow<Service> = {
  name: "calls-rebuild",
  title: `the p99 at ${rate} calls a second, during an index rebuild`,
  async measure({ product }, site) {
    const figures = await measureCalls(product, site, () => product.onlineRebuild());
    if (product.restart === undefined) return figures;
    await product.awaitWrites?.();
    await product.restart();
    const restartMs = await p99During(product, site, sleep(figures["job, ms"]));
    return { ...figures, "p99 after a plain restart": restartMs };
  },
};

export const benchmark: Benchmark<Service> = {
  summary: "Imports, dumps, backups, compaction, index rebuilds and upgrades, beside PostgreSQL",
  details: "--size is the number of orders. The import runs also if --rows omits it.\n" +
    "With the defaults, this takes about five minutes.",
  runtime: "node",
  rounds: 1,
  // PostgreSQL goes first, so that each row of Ovid is printed with its ratio.
  contenders: [{
    name: "pg1",
    title: "PostgreSQL",
    needs: postgresNeeds,
    start: async (site) => await fill(await postgresAdmin(site), site),
  }, {
    name: "ovid1",
    title: "Ovid, on one box",
    needs: { ovid: true },
    peers: ["pg1"],
    start: async (site) => await fill(await ovidAdmin(site), site),
  }],
  rows: [
    {
      name: "import",
      title: "store all orders",
      measure: ({ importFigures }) => Promise.resolve(importFigures),
    },
    jobRow("dump", "write all orders as JSON"),
    jobRow("backup", "make a backup"),
    jobRow("check", "check that the code can read a backup"),
    jobRow("restore", "restore a backup"),
    jobRow("send-where", "change the orders of one status", 1 / statuses.length),
    jobRow("compact", "remove overwritten data from the files"),
    jobRow("rebuild", "index one more field"),
    jobRow("upgrade", "change the prices in all orders"),
    callsDuringBackups,
    callsDuringRebuild,
  ],
};
