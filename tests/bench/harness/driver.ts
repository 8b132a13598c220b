// The process of one turn, on Node or on Deno. It takes a `TurnPlan` as its argument. A failed call, a
// wrong answer or a server that ends by itself ends the turn, and the figures so far are kept.

import assert from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { Benchmark, RowFigures, TurnPlan, TurnSite } from "./benchmark.ts";
import { Servers } from "./servers.ts";
import { buildPreload, SyncDelay, syncDelaySource } from "./sync_delay.ts";
import { formatRow } from "./tables.ts";

/** After this time a step counts as hung. Not every client has a deadline of its own. */
const patienceMsOf = ({ ms = 0, size }: TurnPlan): number => 900_000 + 10 * ms + size;

export async function drive({ contenders, rows: allRows }: Benchmark): Promise<never> {
  const plan: TurnPlan = JSON.parse(process.argv[2] ?? "");
  const contender = contenders.find(({ name }) => name === plan.contender);
  assert(contender !== undefined, `the benchmark has the contender ${plan.contender}`);
  const rows = allRows.filter(({ name }) => plan.rows.includes(name));
  const delay = new SyncDelay(join(plan.folder, "sync_delay"));
  const env = rows.some(({ syncMs }) => syncMs !== undefined)
    ? { ...delay.env, LD_PRELOAD: buildPreload(plan, [syncDelaySource]) }
    : {};
  const servers = new Servers(plan.folder, env);
  const site = siteOf(plan, servers);

  const stopped = new Promise<never>((_, reject) => {
    for (const event of ["uncaughtException", "unhandledRejection"]) process.on(event, reject);
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => reject(signal));
    process.stdin.on("end", () => reject("The benchmark was stopped")).resume();
  });
  const step = async <Result>(title: string, work: () => Promise<Result>): Promise<Result> => {
    console.error(`  ${title}`);
    const watchdog = setTimeout(() => assert.fail(`Timed out: ${title}`), patienceMsOf(plan));
    const result = await Promise.race([work(), stopped, servers.failure]);
    clearTimeout(watchdog);
    return result;
  };

  try {
    const subject = await step("starting", () => contender.start(site));
    const figures: Record<string, RowFigures> = {};
    for (const row of rows) {
      delay.set(row.syncMs ?? 0);
      figures[row.name] = await step(row.title, () => row.measure(subject, site));
      console.error(`    ${formatRow(row, figures, plan.rivals)}`);
      writeFileSync(plan.figuresFile, JSON.stringify(figures));
    }
  } catch (error) {
    console.error(`Cannot measure ${contender.name}: ${error}\n${servers.lastLines()}`);
    process.exitCode = 1;
  }
  await servers.close();
  // Clients would keep the process alive.
  process.exit();
}

function siteOf(plan: TurnPlan, servers: Servers): TurnSite {
  const ports = [...plan.freePorts];
  const takeAddresses = (count: number): string[] => {
    assert(count <= ports.length, "the turn has enough free ports");
    return ports.splice(0, count).map((port) => `127.0.0.1:${port}`);
  };
  return { ...plan, servers, takeAddresses };
}
