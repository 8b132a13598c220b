// The orders and the tickets in PostgreSQL. Each call is one prepared statement, and each field
// that Ovid indexes has an index. The pages of a customer also have an index for each order.

import type { TurnSite } from "../harness/benchmark.ts";
import { callForEach } from "../harness/load.ts";
import { pageSize } from "../orders/orders.ts";
import { poolSize, type Postgres, startPostgres } from "../peers/postgres.ts";
import type { DatedOrder, OrderLists, OrderSummary } from "./orders.ts";
import type { ListsProduct } from "./product.ts";
import type { CountsByValue } from "./queries.ts";
import type { DeskTicket, TicketLists, TicketSummary } from "./tickets.ts";

export const ordersSchema = `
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
  countOrdersByStatus: "select status as value, count(*) from orders group by status",
  countAll: "select count(*) from orders",
  countOfCustomer: "select count(*) from orders where customer = $1",
  countBetween: "select count(*) from orders where at >= $1 and at < $2",
  countByCustomer: `select customer as value, count(*) from orders
    group by 1 order by 2 desc, 1 limit ${pageSize}`,
  summaries: `select key, customer, status, at from orders
    where customer = $1 order by key limit ${pageSize}`,
  pageOfStatus: `${ordersOfCustomer} and status = $2 order by key limit ${pageSize}`,
  pageOfCustomers:
    `select * from orders where customer = any($1) order by at, key limit ${pageSize}`,
  pageAfter: "select * from orders order by at, key offset $1 limit $2",
  byKey: `${ordersOfCustomer} order by key limit ${pageSize}`,
  newestFirst: `${ordersOfCustomer} order by at desc limit ${pageSize}`,
  createTicket: "insert into tickets values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)",
  countTicketsByStatus:
    "select status as value, count(*) from tickets where tenant = $1 group by status",
  sum: `select sum("replyMs") from tickets where tenant = $1`,
  search: `${ticketsOfTenant} and words @@ to_tsquery('simple', $2)
    order by "updatedAt" desc limit ${pageSize}`,
  inbox: `${ticketsOfTenant} and status <> 'solved'
    order by priority desc, "updatedAt" desc limit ${pageSize}`,
  ticketsBytes: "select pg_total_relation_size('tickets') as bytes",
};

/** The client returns counts and sums as strings. */
type Totals = Record<"value" | "count" | "sum" | "bytes", string>;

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
  const count = async (name: keyof typeof statements, ...values: unknown[]): Promise<number> =>
    Number((await run(postgres, name, ...values))[0]?.count);
  return {
    count: (status) => count("countOrders", status),
    countAll: () => count("countAll"),
    countOfCustomer: (customer) => count("countOfCustomer", customer),
    countBetween: (earliest, end) => count("countBetween", earliest, end),
    countByCustomer: async () => byValue(await run(postgres, "countByCustomer")),
    summaries: (customer) => run<OrderSummary>(postgres, "summaries", customer),
    pageOfStatus: (customer, status) => run<DatedOrder>(postgres, "pageOfStatus", customer, status),
    pageOfCustomers: (customers) => run<DatedOrder>(postgres, "pageOfCustomers", customers),
    pageAfter: (offset, limit) => run<DatedOrder>(postgres, "pageAfter", offset, limit),
    countByStatus: async () => byValue(await run(postgres, "countOrdersByStatus")),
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
    countByStatus: async (tenant) => byValue(await run(postgres, "countTicketsByStatus", tenant)),
    sumReplyMs: async (tenant) => Number((await run(postgres, "sum", tenant))[0]?.sum),
    search: (tenant, word, prefix) =>
      run<TicketSummary>(postgres, "search", tenant, `${word} & ${prefix}:*`),
    inbox: (tenant) => run<TicketSummary>(postgres, "inbox", tenant),
    diskBytes: async () => Number((await run(postgres, "ticketsBytes"))[0]?.bytes),
  };
}

function byValue(rows: readonly Totals[]): CountsByValue {
  return Object.fromEntries(rows.map(({ value, count }) => [value, Number(count)]));
}
