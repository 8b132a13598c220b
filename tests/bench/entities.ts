// Creating and deleting entities, and changing large ones, in Ovid and in PostgreSQL.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { ovidEntities } from "./entities/ovid.ts";
import { postgresEntities } from "./entities/postgres.ts";
import type { EntitiesProduct, ThreadComment } from "./entities/product.ts";
import type { Benchmark, BenchRow, RowFigures, TurnSite } from "./harness/benchmark.ts";
import { callForEach, measureEach, measureLoad } from "./harness/load.ts";
import { drawOrders, orderCountOf } from "./lists/orders.ts";
import { postgresNeeds } from "./peers/postgres.ts";

const writers = 64;
const threadCount = 8;

const digestOf = (text: string): string => createHash("sha256").update(text).digest("base64url");

/** Measures one call for each order of the site. */
async function measureWrites(
  product: EntitiesProduct,
  site: TurnSite,
  write: EntitiesProduct["createOrder"],
): Promise<RowFigures> {
  const count = orderCountOf(site);
  let calls: RowFigures = {};
  const whole = await measureEach(count, async () => {
    calls = await measureEach(count, () => callForEach(writers, drawOrders(site), write));
    await product.awaitWrites?.(count);
  });
  return { ...whole, "elapsed µs each": calls["elapsed µs each"] };
}

const create: BenchRow<EntitiesProduct> = {
  name: "create",
  title: `${writers} callers create orders with three indexed fields`,
  async measure(product, site) {
    const figures = await measureWrites(product, site, product.createOrder);
    assert.equal(await product.count("orders"), orderCountOf(site));
    return figures;
  },
};

const remove: BenchRow<EntitiesProduct> = {
  name: "delete",
  title: `${writers} callers delete these orders`,
  async measure(product, site) {
    if (await product.count("orders") === 0) await create.measure(product, site);
    const figures = await measureWrites(product, site, ({ key }) => product.removeOrder(key));
    assert.equal(await product.count("orders"), 0);
    return figures;
  },
};

const unique: BenchRow<EntitiesProduct> = {
  name: "unique",
  title: `${writers} callers create accounts with a unique field`,
  async measure(product, site) {
    const figures = await measureWrites(product, site, ({ key }) => {
      return product.createAccount(key, `${digestOf(key).slice(0, 16)}@example.com`);
    });
    assert.equal(await product.count("accounts"), orderCountOf(site));
    return figures;
  },
};

const commentOf = (number: number): ThreadComment => ({
  number,
  author: `author-${number % 50}`,
  text: digestOf(`${number}`),
});

const threadRows = (length: number): BenchRow<EntitiesProduct>[] =>
  ([
    ["update", "add a comment with ctx.update", "addByUpdate"],
    ["record", "add a comment with a record", "addByRecord"],
    ["field", "change a small field", "like"],
    ["read", "read all comments", "readThread"],
  ] as const).map(([name, title, method]) => ({
    name: `${name}-${length}`,
    title: `${threadCount} callers ${title}, each in a thread of ${length}`,
    async measure(product, site) {
      const keys = Array.from({ length: threadCount }, (_, at) => `${name}-${length}-${at}`);
      const comments = Array.from({ length }, (_, number) => commentOf(number));
      for (const key of keys) await product.createThread(key, comments);
      let number = length;
      const load = { callers: threadCount, ms: 3000, warmUpMs: 2000 };
      const figures = await measureLoad(site, load, async (caller) => {
        await product[method](keys[caller] ?? "", commentOf(number++));
      });
      for (const key of keys) assert.equal((await product.readThread(key)).length, length);
      return figures;
    },
  }));

export const benchmark: Benchmark<EntitiesProduct> = {
  summary: "Creating and deleting entities, unique fields and large entities, beside PostgreSQL",
  details: "--size is the number of orders, and of accounts.",
  runtime: "node",
  rounds: 1,
  contenders: [
    { name: "pg1", title: "PostgreSQL", needs: postgresNeeds, start: postgresEntities },
    {
      name: "ovid1",
      title: "Ovid, on one box",
      needs: { ovid: true },
      peers: ["pg1"],
      start: ovidEntities,
    },
  ],
  rows: [create, remove, unique, ...threadRows(500), ...threadRows(5000)],
};
