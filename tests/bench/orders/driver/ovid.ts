// Starts the orders in Ovid, on one box or replicated.

import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { shopOf } from "../../peers/program/ovid_shop.ts";
import type { Plan } from "../plan.ts";
import type { Servers } from "./servers.ts";
import type { Service } from "./service.ts";
import { sum } from "./usage.ts";

/** A store is flushed after a pause in the writes, which is longer after a large flush. */
const settleMsOf = (orders: number): number => Math.min(6000, 1000 + orders / 10);

async function electionsAt(port: number): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const counts = [...metrics.matchAll(/^ovid_elections_total\b.* (\d+)$/gm)];
  if (counts.length === 0) throw new Error(`The metrics at port ${port} count no elections`);
  return sum(counts.map(([, count]) => Number(count)));
}

export async function startOvid(plan: Plan, servers: Servers): Promise<Service> {
  const { copies, folder, ports, programs } = plan;
  const boxes = ports.slice(0, copies).map((port) => `127.0.0.1:${port}`);
  const metricsPorts = ports.slice(copies);
  const orders = { type: "./order.ts", ...copies === 1 ? { box: boxes[0] } : { boxes } };
  copyFileSync(join(programs, "order.ts"), join(folder, "order.ts"));
  writeFileSync(join(folder, "grid.json"), JSON.stringify({ orders }));
  const startBoxes = (...flags: string[]): void => {
    for (const [index, box] of boxes.entries()) {
      const args = ["box", "grid.json", box, `--metrics=${metricsPorts[index]}`, ...flags];
      servers.start(plan.ovid, args, { crashSignal: "SIGKILL" });
    }
  };
  startBoxes("--new");
  const { AgentClient } = await import(pathToFileURL(join(programs, "client.mjs")).href);
  const countElections = async () => sum(await Promise.all(metricsPorts.map(electionsAt)));
  return {
    shop: shopOf(new AgentClient({ agent: "orders", boxes, deadlineMs: 120_000 })),
    settle: () => sleep(settleMsOf(plan.orders)),
    restart: startBoxes,
    ...copies > 1 && { countElections },
  };
}
