// The orders in PostgreSQL, at its best: each call is one prepared statement, and so one round trip and one commit.

import { type Order, pageSize, type Shop } from "./orders.ts";

/** What is used of a pool of the package `pg`. */
export interface Pool {
  query(query: string | object): Promise<{ rows: Order[] }>;
}

export const poolSize = 32;

export const urlOf = (address: string): string => `postgresql://postgres@${address}/postgres`;

/** @throws {Error} unless the primary runs, and waits for a quorum of so many standbys. */
export async function requireStandbys(pool: Pool, count: number): Promise<void> {
  const { rows } = await pool.query("select from pg_stat_replication where sync_state = 'quorum'");
  if (rows.length !== count) throw new Error(`${rows.length} standbys follow, expected ${count}`);
}

const schema = `
  create table orders (
    key text primary key, customer text, address text, items jsonb,
    status text default 'placed', note text default '', revision integer default 1);
  create index on orders (customer, key);
  create index on orders (status, key);
  create table requests (
    key text, idempotency_key text, digest integer, revision integer, made timestamptz default now(),
    primary key (key, idempotency_key))`;

const columns = "customer, address, items, status, note, revision";

const statements: Record<keyof Shop, string> = {
  create: "insert into orders values ($1, $2, $3, $4) on conflict do nothing returning revision",
  update: `
    with earlier as (select * from requests where (key, idempotency_key) = ($1, $2)),
    updated as (
      update orders set (status, note, revision) = ($3, $4, revision + 1)
      where key = $1 and not exists (table earlier) returning revision),
    recorded as (insert into requests select $1, $2, hashtext($3 || $4), revision from updated)
    table updated union all select revision from earlier where digest = hashtext($3 || $4)`,
  remember: "insert into requests select *, 0, 1 from unnest($1::text[], $2::text[])",
  read: `select ${columns} from orders where key = $1`,
  page: `select key, ${columns} from orders where customer = $1 order by key limit ${pageSize}`,
};

/** Creates the tables. */
export async function openShop(pool: Pool): Promise<Shop> {
  await pool.query(schema);
  const run = async (name: keyof Shop, ...values: unknown[]) =>
    (await pool.query({ name, text: statements[name], values })).rows;
  return {
    create: async (order, { customer, address, items }) =>
      (await run("create", order, customer, address, JSON.stringify(items)))[0]?.revision ?? NaN,
    update: async (order, { status, note }, key) =>
      (await run("update", order, key, status, note))[0]?.revision ?? NaN,
    remember: (orders, keys) => run("remember", orders, keys),
    read: async (order) => (await run("read", order))[0],
    page: (customer) => run("page", customer),
  };
}
