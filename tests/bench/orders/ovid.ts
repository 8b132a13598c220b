// The orders in Ovid, on one box or replicated: calls of the agent in ../agents/order.ts.

import type order from "../agents/order.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { awaitFlush, BenchBoxes } from "../harness/boxes.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { fetchText } from "../harness/http_load.ts";
import { portOf, whenReady } from "../harness/servers.ts";
import { sum } from "../harness/usage.ts";
import { pageSize, type Shop } from "./orders.ts";

export async function startOvidShop(site: TurnSite, copies: number): Promise<Shop> {
  const orders = { type: "./order.ts", ...site.entry };
  const boxes = new BenchBoxes(site, site.takeAddresses(copies), { orders });
  const metricsPorts = site.takeAddresses(copies).map(portOf);
  const startBoxes = (...flags: string[]): void => {
    for (const [index, box] of boxes.addresses.entries()) {
      boxes.start(box, [`--metrics=${metricsPorts[index]}`, ...flags]);
    }
  };
  startBoxes("--new");
  const { AgentClient } = await loadOvidClient(site);
  const options = { agent: "orders", boxes: boxes.addresses, deadlineMs: 120_000 };
  const client = new AgentClient<typeof order>(options);
  // A majority may serve while the last box is still starting.
  const countElections = async () =>
    sum(await Promise.all(metricsPorts.map((port) => whenReady(() => electionsAt(port)))));
  return {
    create: async (order, contents) =>
      (await client.ask({ type: "create", order, ...contents })).revision,
    update: async (order, progress, idempotencyKey) =>
      (await client.ask({ type: "change", order, ...progress }, { idempotencyKey })).revision,
    read: (order) => client.ask({ type: "get", order }),
    async page(customer) {
      const query = { where: { customer }, limit: pageSize, ask: { type: "get" } } as const;
      return (await client.list(query)).entities.map(({ answer }) => answer);
    },
    settle: awaitFlush,
    restart: startBoxes,
    ...copies > 1 && { countElections },
  };
}

async function electionsAt(port: number): Promise<number> {
  const metrics = await fetchText(`http://127.0.0.1:${port}/metrics`);
  const counts = [...metrics.matchAll(/^ovid_elections_total\b.* (\d+)$/gm)];
  if (counts.length === 0) throw new Error(`The metrics at port ${port} count no elections`);
  return sum(counts.map(([, count]) => Number(count)));
}
