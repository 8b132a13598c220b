// The rows of two jobs as users have them, with one copy of the data and with three: orders beside PostgreSQL, and
// workflows beside DBOS and Restate.

import type { CallRow, Figure } from "./calls.ts";
import { dbosOn, ordersOn, postgresOn, restate, workflowsOn } from "./products.ts";
import type { Measured } from "./program/callers.ts";
import { orderCount, type OrderWork } from "./program/orders.ts";
import type { Turn } from "./turn.ts";

const calls = 64;

/** What each turn has measured of orders, since several rows can show one measurement. */
const measurements = new WeakMap<Turn, Map<OrderWork, Measured>>();

const settle = (turn: Turn): Promise<Measured> => turn.run({ work: "settle", calls: 1, ms: 0 });

/** The first of these figures in a turn creates the orders. */
const ofOrders = (work: OrderWork, part: keyof Measured): Figure => async (turn, { ms }) => {
  const known = measurements.getOrInsert(turn, new Map());
  if (known.size === 0) {
    known.set("create", await turn.run({ work: "create", calls, keys: orderCount, ms: 0 }));
    await settle(turn);
  }
  // Updates take twice as long, so that they include several flushes of a store.
  const load = { work, calls, ms: work === "update" ? 2 * ms : ms };
  return (known.get(work) ?? known.getOrInsert(work, await turn.measure(load, load.ms / 2)))[part];
};

const workflowRate: Figure = async (turn, { ms }) => {
  await turn.run({ work: "workflow", calls, ms });
  await settle(turn);
  return (await turn.run({ work: "workflow", calls, ms })).rate;
};

/** @param wanted The targets for the ratios of rates. */
function rowsOn(copies: number, wanted: { [work in OrderWork | "workflow"]?: number }): CallRow[] {
  const [orders, postgres] = [ordersOn(copies), postgresOn(copies)];
  const rateRow = (name: string, title: string) => ({
    name: `${name}-${copies}`,
    title: `${title}, on ${copies === 1 ? "one box" : `${copies} boxes`}`,
    unit: "a second",
    more: true,
    isExtra: true,
  });
  const orderRow = (work: OrderWork, title: string): CallRow => ({
    ...rateRow(work, `orders: ${title}`),
    job: "orders",
    figure: ofOrders(work, "rate"),
    ovid: orders,
    peers: [[postgres, wanted[work]]],
  });
  return [
    orderRow("create", `create ${orderCount}`),
    orderRow("read", "read one"),
    orderRow("page", "list 20 of a customer, with their contents"),
    orderRow("update", "update an indexed field, with an idempotency key"),
    {
      ...orderRow("update", "p99 of an update"),
      name: `update-p99-${copies}`,
      unit: "ms",
      more: false,
      figure: ofOrders("update", "p99"),
      peers: [[postgres, 2]],
    },
    orderRow("mixed", "six reads to three updates to one page"),
    {
      ...rateRow("workflows", "workflows of three steps"),
      figure: workflowRate,
      ovid: workflowsOn(copies),
      peers: [[restate, wanted.workflow], [dbosOn(copies)]],
    },
  ];
}

export const jobRows: readonly CallRow[] = [
  ...rowsOn(1, { update: 1.5, mixed: 1.2, workflow: 6 }),
  ...rowsOn(3, { update: 1, mixed: 1, workflow: 2.5 }),
];
