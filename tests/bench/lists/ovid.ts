// The orders and the tickets in Ovid. Each agent gets a box and a data folder of its own, and only
// one box runs at a time.

import type datedOrder from "../agents/dated_order.ts";
import type ticket from "../agents/ticket.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { callForEach } from "../harness/load.ts";
import { bytesOf, type LoneBox, settle, startLoneBox } from "../harness/lone_box.ts";
import { whenReady } from "../harness/servers.ts";
import { pageSize as limit } from "../orders/orders.ts";
import type { DatedOrder, OrderLists } from "./orders.ts";
import type { ListsProduct } from "./product.ts";
import type { CountsByValue } from "./queries.ts";
import type { DeskTicket, TicketLists } from "./tickets.ts";

const creators = 256;

export const ovidLists = (site: TurnSite): ListsProduct => ({
  storeOrders: (orders) => storeOrders(site, orders),
  storeTickets: (tickets) => storeTickets(site, tickets),
});

async function storeOrders(site: TurnSite, orders: readonly DatedOrder[]): Promise<OrderLists> {
  const { AgentClient } = await loadOvidClient(site);
  const { options, data } = await startBox(site, "orders", "./dated_order.ts");
  const client = new AgentClient<typeof datedOrder>(options);
  await whenReady(() => client.count());
  await callForEach(
    creators,
    orders,
    ({ key, ...order }) => client.ask({ type: "create", key, order }),
  );
  await settle(data, orders.length);
  const list = async (options: Omit<Parameters<typeof client.list>[0] & object, "ask">) => {
    const { entities } = await client.list({ limit, ...options, ask: { type: "get" } });
    return entities.map(({ key, answer: { type: _, ...contents } }) => ({ key, ...contents }));
  };
  return {
    count: (status) => client.count({ where: { status } }),
    countAll: () => client.count(),
    countOfCustomer: (customer) => client.count({ where: { customer } }),
    countBetween: (gte, lt) => client.count({ where: { at: { gte, lt } } }),
    countByStatus: async () => byValue(await client.countBy("status")),
    countByCustomer: async () => byValue(await client.countBy("customer", { limit })),
    page: (customer, order) =>
      list({ where: { customer }, ...order === "newestFirst" && { orderBy: { at: "desc" } } }),
    async summaries(customer) {
      const { entities } = await client.list({ where: { customer }, limit });
      return entities.map(({ key, index }) => ({ key, ...index }));
    },
    pageOfStatus: (customer, status) => list({ where: { customer, status } }),
    pageOfCustomers: (customers) =>
      list({ where: { customer: { in: customers } }, orderBy: { at: "asc" } }),
    pageAfter: (offset, limit) => list({ orderBy: { at: "asc" }, offset, limit }),
  };
}

async function storeTickets(site: TurnSite, tickets: readonly DeskTicket[]): Promise<TicketLists> {
  const { AgentClient } = await loadOvidClient(site);
  const { options, data } = await startBox(site, "tickets", "./ticket.ts");
  const client = new AgentClient<typeof ticket>(options);
  await whenReady(() => client.count());
  await callForEach(
    creators,
    tickets,
    ({ key, ...ticket }) => client.ask({ type: "create", key, ticket }),
  );
  await settle(data, tickets.length);
  return {
    countByStatus: async (tenant) => byValue(await client.countBy("status", { where: { tenant } })),
    sumReplyMs: (tenant) => client.sum("replyMs", { where: { tenant } }),
    async search(tenant, word, prefix) {
      const { entities } = await client.list({
        where: { tenant },
        search: `${word} ${prefix}`,
        orderBy: { updatedAt: "desc" },
        limit,
      });
      return entities.map(({ key, index }) => ({ key, ...index }));
    },
    async inbox(tenant) {
      const { entities } = await client.list({
        where: { tenant, status: { not: "solved" } },
        orderBy: { priority: "desc", updatedAt: "desc" },
        limit,
      });
      return entities.map(({ key, index }) => ({ key, ...index }));
    },
    diskBytes: () => Promise.resolve(bytesOf(data)),
  };
}

/** Ends the box that has run so far, since its processor time would count too. */
async function startBox(site: TurnSite, agent: string, type: string): Promise<LoneBox> {
  await site.servers.crash();
  return startLoneBox(site, agent, type);
}

function byValue(counts: readonly { value: unknown; count: number }[]): CountsByValue {
  return Object.fromEntries(counts.map(({ value, count }) => [value, count]));
}
