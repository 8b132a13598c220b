// The rows of two jobs as users have them, with one copy of the data and with three: orders beside PostgreSQL, and
// workflows beside DBOS and Restate.

import type { CallRow, Figure } from "./calls.ts";
import { dbosOn, ordersOn, postgresOn, restate, workflowsOn } from "./products.ts";
import type { Measured } from "./program/callers.ts";
import { orderCount, type OrderWork, rememberedAtOnce } from "./program/orders.ts";
import type { Turn } from "./turn.ts";

const calls = 64;

/** Ovid flushes about every 16,000 updates, so fewer than this may miss much of that work. */
const updatesMin = 50_000;

/** The idempotency keys of a day with twelve updates a second, and how many are stored between two progress lines. */
const dayKeys = { count: 1_000_000, step: 100_000 };

/** Measures once in a turn, since several rows can show one measurement. Then it lets the servers settle. */
function once(measure: (turn: Turn, ms: number) => Promise<Measured>): typeof measure {
  const known = new WeakMap<Turn, Promise<Measured>>();
  return (turn, ms) =>
    known.getOrInsertComputed(turn, async () => {
      const measured = await measure(turn, ms);
      await turn.settle();
      return measured;
    });
}

const create = once((turn) => turn.run({ work: "create", calls, keys: orderCount, ms: 0 }));

const afterCreate = (work: OrderWork, callsMin = calls) =>
  once(async (turn, ms) => {
    await create(turn, ms);
    return await turn.measure({ work, calls, keys: callsMin, ms }, ms / 2);
  });

const measurements = {
  create,
  read: afterCreate("read"),
  page: afterCreate("page"),
  update: afterCreate("update", updatesMin),
  mixed: afterCreate("mixed", Math.ceil(updatesMin / 0.3)),
};

const dayOldUpdate = once(async (turn, ms) => {
  await measurements.update(turn, ms);
  for (let count = 0; count < dayKeys.count; count += dayKeys.step) {
    console.error(`  ${count} of ${dayKeys.count} idempotency keys are stored`);
    await turn.run({ work: "remember", calls: 4, keys: dayKeys.step / rememberedAtOnce, ms: 0 });
  }
  await turn.settle();
  return await turn.run({ work: "update", calls, keys: updatesMin, ms });
});

const figureOf = (measure: typeof create, part: keyof Measured): Figure => async (turn, { ms }) =>
  (await measure(turn, ms))[part];

const workflowRate: Figure = async (turn, { ms }) => {
  await turn.run({ work: "workflow", calls, ms });
  await turn.settle();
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
  const orderRow = (work: keyof typeof measurements, title: string): CallRow => ({
    ...rateRow(work, `orders: ${title}`),
    job: "orders",
    figure: figureOf(measurements[work], "rate"),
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
      figure: figureOf(measurements.update, "p99"),
      peers: [[postgres, 2]],
    },
    orderRow("mixed", "six reads to three updates to one page"),
    {
      ...rateRow("day-old", `orders: update, with ${dayKeys.count} idempotency keys stored`),
      figure: figureOf(dayOldUpdate, "rate"),
      ovid: orders,
      peers: [[postgres]],
    },
    {
      ...rateRow("workflows", "workflows of three steps"),
      figure: workflowRate,
      ovid: workflowsOn(copies),
      peers: [[restate, wanted.workflow], [dbosOn(copies)]],
    },
  ];
}

export const jobRows: readonly CallRow[] = [
  ...rowsOn(1, { read: 2.5, page: 0.65, update: 1.6, mixed: 1.1, workflow: 6 }),
  ...rowsOn(3, { read: 1.8, page: 0.6, update: 0.85, mixed: 0.85, workflow: 2.3 }),
];
