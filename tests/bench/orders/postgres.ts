// The orders in PostgreSQL, at its best: each call is one prepared statement, and so one round trip and one commit.

import type { TurnSite } from "../harness/benchmark.ts";
import { startPostgres } from "../peers/postgres.ts";
import { type Order, pageSize, type Shop } from "./orders.ts";

const schema = `
  create table orders (
    key text primary key, customer text, address text, lines jsonb,
    status text default 'placed', note text default '', revision integer default 1);
  create index on orders (customer, key);
  create index on orders (status, key);
  create table requests (
    key text, idempotency_key text, digest integer, revision integer, made timestamptz default now(),
    primary key (key, idempotency_key))`;

const columns = "customer, address, lines, status, note, revision";

const statements = {
  create: "insert into orders values ($1, $2, $3, $4) on conflict do nothing returning revision",
  update: `
    with earlier as (select * from requests where (key, idempotency_key) = ($1, $2)),
    updated as (
      update orders set (status, note, revision) = ($3, $4, revision + 1)
      where key = $1 and not exists (table earlier) returning revision),
    recorded as (insert into requests select $1, $2, hashtext($3 || $4), revision from updated)
    table updated union all select revision from earlier where digest = hashtext($3 || $4)`,
  read: `select ${columns} from orders where key = $1`,
  page: `select key, ${columns} from orders where customer = $1 order by key limit ${pageSize}`,
};

export async function startPostgresShop(site: TurnSite, copies: number): Promise<Shop> {
  const { pool, settle, restart } = await startPostgres(site, copies);
  await pool.query(schema);
  const run = async (name: keyof typeof statements, ...values: unknown[]) =>
    (await pool.query<Order>({ name, text: statements[name], values })).rows;
  return {
    create: async (order, { customer, address, lines }) =>
      (await run("create", order, customer, address, JSON.stringify(lines)))[0]?.revision ?? NaN,
    update: async (order, { status, note }, key) =>
      (await run("update", order, key, status, note))[0]?.revision ?? NaN,
    read: async (order) => (await run("read", order))[0],
    page: (customer) => run("page", customer),
    settle,
    restart,
  };
}
