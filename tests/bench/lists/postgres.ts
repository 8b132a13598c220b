// The orders and the tickets in PostgreSQL. Each call is one prepared statement, and each field
// that Ovid indexes has an index. The pages of a customer also have an index for each order.

import type { TurnSite } from "../harness/benchmark.ts";
import { callForEach } from "../harness/load.ts";
import { pageSize } from "../orders/orders.ts";
import { poolSize, type Postgres, startPostgres } from "../peers/postgres.ts";
import type { DatedOrder, OrderLists } from "./orders.ts";
import type { ListsProduct } from "./product.ts";
import type { CountsByValue } from "./queries.ts";
import type { DeskTicket, TicketLists, TicketSummary } from "./tickets.ts";

const ordersSchema = `
  create table orders (
    key text primary key, customer text, status text, at integer, address text, lines jsonb);
  create index on orders (customer, key);
  create index on orders (customer, at);
  create index on orders (status);
  create index on orders (at)`;

const ticketFields = [
  "tenant",
  "status",
  "priority",
  "requester",
  "assignee",
  "createdAt",
  "updatedAt",
  "replyMs",
] as const;

// Times are doubles, as in Ovid, since the client would return a bigint as a string.
const ticketsSchema = `
  create table tickets (
    key text primary key, tenant text, status text, priority integer, requester text, assignee text,
    "createdAt" float8, "updatedAt" float8, "replyMs" integer, subject text, body text,
    words tsvector generated always as (to_tsvector('simple', subject || ' ' || body)) stored);
  ${ticketFields.map((field) => `create index on tickets ("${field}");`).join("\n")}
  create index on tickets using gin (words)`;

const ordersOfCustomer = "select * from orders where customer = $1";
const ticketsOfTenant = `
  select key, ${ticketFields.map((field) => `"${field}"`).join()} from tickets where tenant = $1`;

const statements = {
  createOrder: "insert into orders values ($1, $2, $3, $4, $5, $6)",
  countOrders: "select count(*) from orders where status = $1",
  countOrdersByStatus: "select status, count(*) from orders group by status",
  byKey: `${ordersOfCustomer} order by key limit ${pageSize}`,
  newestFirst: `${ordersOfCustomer} order by at desc limit ${pageSize}`,
  createTicket: "insert into tickets values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)",
  countTicketsByStatus: "select status, count(*) from tickets where tenant = $1 group by status",
  sum: `select sum("replyMs") from tickets where tenant = $1`,
  search: `${ticketsOfTenant} and words @@ to_tsquery('simple', $2)
    order by "updatedAt" desc limit ${pageSize}`,
  inbox: `${ticketsOfTenant} and status <> 'solved'
    order by priority desc, "updatedAt" desc limit ${pageSize}`,
  ticketsBytes: "select pg_total_relation_size('tickets') as bytes",
};

/** The client returns counts and sums as strings. */
type Totals = Record<"status" | "count" | "sum" | "bytes", string>;

export async function postgresLists(site: TurnSite): Promise<ListsProduct> {
  const postgres = await startPostgres(site, 1);
  // Parallel workers would only add processor time.
  await postgres.pool.query("alter system set max_parallel_workers_per_gather = 0");
  await postgres.pool.query("select pg_reload_conf()");
  return {
    storeOrders: (orders) => storeOrders(postgres, orders),
    storeTickets: (tickets) => storeTickets(postgres, tickets),
  };
}

async function run<Row = Totals>(
  { pool }: Postgres,
  name: keyof typeof statements,
  ...values: unknown[]
): Promise<Row[]> {
  return (await pool.query<Row>({ name, text: statements[name], values })).rows;
}

async function storeOrders(postgres: Postgres, orders: readonly DatedOrder[]): Promise<OrderLists> {
  await postgres.pool.query(ordersSchema);
  await callForEach(poolSize, orders, ({ key, customer, status, at, address, lines }) => {
    return run(postgres, "createOrder", key, customer, status, at, address, JSON.stringify(lines));
  });
  await postgres.settle();
  return {
    count: async (status) => Number((await run(postgres, "countOrders", status))[0]?.count),
    countByStatus: async () => byStatus(await run(postgres, "countOrdersByStatus")),
    page: (customer, order) => run<DatedOrder>(postgres, order, customer),
  };
}

async function storeTickets(
  postgres: Postgres,
  tickets: readonly DeskTicket[],
): Promise<TicketLists> {
  await postgres.pool.query(ticketsSchema);
  await callForEach(poolSize, tickets, (ticket) => {
    const indexed = ticketFields.map((field) => ticket[field]);
    return run(postgres, "createTicket", ticket.key, ...indexed, ticket.subject, ticket.body);
  });
  await postgres.settle();
  return {
    countByStatus: async (tenant) => byStatus(await run(postgres, "countTicketsByStatus", tenant)),
    sumReplyMs: async (tenant) => Number((await run(postgres, "sum", tenant))[0]?.sum),
    search: (tenant, word, prefix) =>
      run<TicketSummary>(postgres, "search", tenant, `${word} & ${prefix}:*`),
    inbox: (tenant) => run<TicketSummary>(postgres, "inbox", tenant),
    diskBytes: async () => Number((await run(postgres, "ticketsBytes"))[0]?.bytes),
  };
}

function byStatus(rows: readonly Totals[]): CountsByValue {
  return Object.fromEntries(rows.map(({ status, count }) => [status, Number(count)]));
}
