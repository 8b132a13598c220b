// A service for orders in Ovid and in PostgreSQL.

import type { BenchContender, Benchmark, BenchRow, TurnSite } from "./harness/benchmark.ts";
import { type Arrivals, closedLoop, measureLoad } from "./harness/load.ts";
import { whenReady } from "./harness/servers.ts";
import { memoryMb } from "./harness/usage.ts";
import { Orders, type Shop } from "./orders/orders.ts";
import { startOvidShop } from "./orders/ovid.ts";
import { startPostgresShop } from "./orders/postgres.ts";
import { postgresNeeds } from "./peers/postgres.ts";

/** A shop that has all its orders. */
interface Service {
  readonly shop: Shop;
  readonly orders: Orders;
}

const forAll = ({ count }: Orders, call: (number: number) => Promise<void>): Promise<void> =>
  closedLoop(256, (begun) => begun < count, call);

/** Reads no real order, so that no wrong answer is retried. */
const whenServing = (shop: Shop): Promise<unknown> => whenReady(() => shop.read("absent"));

async function fill(shop: Shop, { size }: TurnSite): Promise<Service> {
  await whenServing(shop);
  const orders = new Orders(shop, size);
  await forAll(orders, (number) => orders.create(number));
  // Lets both sides compile the code of all calls.
  await closedLoop(16, (begun) => begun < orders.count / 10, () => orders.mix());
  await shop.settle(orders.count);
  return { shop, orders };
}

const contendersWith = (copies: number): BenchContender<Service>[] => [{
  name: `ovid${copies}`,
  title: `Ovid, copies: ${copies}`,
  needs: { ovid: true },
  peers: [`pg${copies}`],
  start: async (site) => await fill(await startOvidShop(site, copies), site),
}, {
  name: `pg${copies}`,
  title: `PostgreSQL, copies: ${copies}`,
  needs: postgresNeeds,
  start: async (site) => await fill(await startPostgresShop(site, copies), site),
}];

/** A row that makes the calls of one method of `Orders`. */
function loadRow(
  name: string,
  work: "read" | "page" | "update" | "mix",
  load: Arrivals & { readonly ms: number; readonly syncMs?: number },
): BenchRow<Service> {
  const { syncMs } = load;
  const arrivals = "rate" in load ? `${load.rate} calls a second` : `${load.callers} callers`;
  const delay = syncMs === undefined ? "" : `, syncs ${syncMs} ms slower`;
  return {
    name,
    title: `${work}, ${arrivals}${delay}`,
    ...syncMs !== undefined && { syncMs },
    async measure({ shop, orders }, site) {
      const before = await shop.countElections?.() ?? 0;
      const figures = await measureLoad(site, { ...load, warmUpMs: 2000 }, () => orders[work]());
      return { ...figures, elections: shop.countElections && await shop.countElections() - before };
    },
  };
}

const crash: BenchRow<Service> = {
  name: "crash",
  title: "kill all servers, start them again, and check every order",
  async measure({ shop, orders }, { servers }) {
    await servers.crash();
    const beganAt = performance.now();
    shop.restart();
    await whenServing(shop);
    const readMs = performance.now() - beganAt;
    await orders.update();
    const updateMs = performance.now() - beganAt;
    await forAll(orders, (number) => orders.readOne(number));
    return { "first read, ms": readMs, "first update, ms": updateMs, "MB": memoryMb() };
  },
};

const saturated = { callers: 64, ms: 15_000 };

export const benchmark: Benchmark<Service> = {
  summary: "Latency, throughput and the start after a crash, for orders beside PostgreSQL",
  details: "With the defaults, this takes about a quarter of an hour.",
  runtime: "node",
  rounds: 1,
  contenders: [...contendersWith(1), ...contendersWith(3)],
  rows: [
    loadRow("latency", "mix", { rate: 1000, ms: 60_000 }),
    loadRow("latency-slow-syncs", "mix", { rate: 1000, ms: 30_000, syncMs: 2 }),
    loadRow("read", "read", saturated),
    loadRow("page", "page", saturated),
    loadRow("mix", "mix", saturated),
    loadRow("update", "update", saturated),
    crash,
  ],
};
