// The operator's jobs in PostgreSQL. Each indexed field of the orders has an index by key and one by
// time, since Ovid lists by either.

import assert from "node:assert/strict";
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { TurnSite } from "../harness/benchmark.ts";
import { runCommand } from "../harness/commands.ts";
import { drawOrders, orderCountOf } from "../lists/orders.ts";
import { ordersPerCustomer, statuses } from "../orders/orders.ts";
import { type Postgres, startPostgres } from "../peers/postgres.ts";
import { requireLines } from "./outputs.ts";
import { type AdminJob, type AdminProduct, bulkChange, rareSuffix } from "./product.ts";

const schema = `
  create table orders (
    key text primary key, customer text, status text, at integer, address text, lines jsonb)
    with (autovacuum_enabled = false);
  create index on orders (customer, key);
  create index on orders (customer, at);
  create index on orders (status, key);
  create index on orders (status, at);
  create index on orders (at)`;

const negatePrices = `update orders set lines = (
  select jsonb_agg(jsonb_set(line, '{cents}', to_jsonb(-(line->>'cents')::int)))
  from jsonb_array_elements(lines) line)`;

export async function postgresAdmin(site: TurnSite): Promise<AdminProduct> {
  const postgres = await startPostgres(site, 1);
  await postgres.pool.query("alter system set max_parallel_workers = 0");
  await postgres.pool.query("select pg_reload_conf()");
  await postgres.pool.query(schema);
  return new PostgresAdmin(site, postgres);
}

function* linesToCopy(site: TurnSite): Generator<string> {
  for (const { key, customer, status, at, address, lines } of drawOrders(site)) {
    yield `${[key, customer, status, at, address, JSON.stringify(lines)].join("\t")}\n`;
  }
}

class PostgresAdmin implements AdminProduct {
  readonly #site: TurnSite;
  readonly #postgres: Postgres;
  readonly #count: number;
  #hasBackup = false;

  constructor(site: TurnSite, postgres: Postgres) {
    this.#site = site;
    this.#postgres = postgres;
    this.#count = orderCountOf(site);
  }

  readonly jobs: AdminProduct["jobs"] = {
    "import": async () => {
      await pipeline(linesToCopy(this.#site), createWriteStream(join(this.#site.folder, "rows")));
      return {
        run: () => this.#psql("\\copy orders from rows"),
        verify: () => this.#requireCount("true", this.#count),
      };
    },
    "dump": () => this.#dump(),
    "backup": () =>
      Promise.resolve({
        run: () => this.#backUp(),
        verify: async () => {
          const script = await this.#tool("pg_restore", "--file=-", "backup");
          await requireLines(script, '"cents"', this.#count);
        },
      }),
    "check": () => this.#dump(),
    "restore": async () => {
      if (!this.#hasBackup) await this.#backUp();
      await this.#postgres.pool.query("create database restored");
      const url = this.#postgres.url.replace(/postgres$/, "restored");
      return {
        run: () => this.#tool("pg_restore", `--dbname=${url}`, "backup"),
        verify: async () => {
          await requireLines(await this.#psql("copy orders to stdout", url), "cents", this.#count);
        },
      };
    },
    "send-where": () => {
      const { status, address } = bulkChange;
      const update = `update orders set address = '${address}' where status = '${status}'`;
      return this.#job([update], `address = '${address}'`, this.#count / statuses.length);
    },
    "compact": () => this.#job(["vacuum full orders"], "true", this.#count),
    "rebuild": () => this.#rebuild("create index"),
    "upgrade": () => this.#job([negatePrices], "(lines->0->>'cents')::int < 0", this.#count),
  };

  onlineRebuild(): Promise<AdminJob> {
    return this.#rebuild("create index concurrently");
  }

  maintain(): Promise<void> {
    return this.#postgres.settle();
  }

  async customerOf(key: string): Promise<string | undefined> {
    const query = { name: "read", text: "select * from orders where key = $1", values: [key] };
    return (await this.#postgres.pool.query<{ customer: string }>(query)).rows[0]?.customer;
  }

  move(key: string, address: string): Promise<unknown> {
    const text = "update orders set address = $2 where key = $1";
    return this.#postgres.pool.query({ name: "move", text, values: [key, address] });
  }

  /** A job of statements, after which `count` orders meet `condition`. */
  #job(statements: readonly string[], condition: string, count: number): Promise<AdminJob> {
    return Promise.resolve({
      run: async () => {
        for (const statement of statements) await this.#postgres.pool.query(statement);
      },
      verify: () => this.#requireCount(condition, count),
    });
  }

  #rebuild(create: string): Promise<AdminJob> {
    const suffix = "right(customer, 2)";
    const statements = ["key", "at"].map((order) => `${create} on orders (${suffix}, ${order})`);
    return this.#job(statements, `${suffix} = '${rareSuffix}'`, ordersPerCustomer);
  }

  #dump(): Promise<AdminJob> {
    let path = "";
    const copy = "copy (select row_to_json(orders) from orders) to stdout";
    return Promise.resolve({
      run: async () => path = await this.#psql(copy),
      verify: () => requireLines(path, '"lines"', this.#count),
    });
  }

  #backUp(): Promise<string> {
    this.#hasBackup = true;
    const flags = ["--format=custom", "--compress=0", "--file=backup"];
    return this.#tool("pg_dump", ...flags, this.#postgres.url);
  }

  #tool(program: string, ...args: string[]): Promise<string> {
    return runCommand(this.#site.folder, program, args);
  }

  #psql(command: string, url = this.#postgres.url): Promise<string> {
    return this.#tool("psql", "--no-psqlrc", `--command=${command}`, url);
  }

  async #requireCount(condition: string, count: number): Promise<void> {
    const query = `select count(*)::int from orders where ${condition}`;
    const { rows } = await this.#postgres.pool.query<{ count: number }>(query);
    assert.equal(rows[0]?.count, count);
  }
}
