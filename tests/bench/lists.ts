// Counts, sums, searches and pages in Ovid and in PostgreSQL, and the disk that their indexes take.

import assert from "node:assert";
import { pick, seededRandom } from "../../core/random.ts";
import type { Benchmark, BenchRow, TurnSite } from "./harness/benchmark.ts";
import { callForEach, measureLoad } from "./harness/load.ts";
import {
  countOfAll,
  countsOfAllStatuses,
  countsOfCustomer,
  countsOfRange,
  countsOfStatus,
  countsOfTopCustomers,
  customerPages,
  type DatedOrder,
  drawOrders,
  type OrderLists,
  pagesAfter,
  pagesOfFiftyCustomers,
  statusPages,
  summaryPages,
} from "./lists/orders.ts";
import { ovidLists } from "./lists/ovid.ts";
import { postgresLists } from "./lists/postgres.ts";
import type { ListsProduct } from "./lists/product.ts";
import { type CheckedQuery, checkQuickly, checkWhole } from "./lists/queries.ts";
import {
  commonSearches,
  type DeskTicket,
  drawTickets,
  inboxPage,
  rareSearches,
  tenantCounts,
  tenantSum,
  type TicketLists,
} from "./lists/tickets.ts";
import { postgresNeeds } from "./peers/postgres.ts";

/** Entities that a product has stored, and its interface to them. */
interface Stored<Entity, Lists> {
  readonly entities: readonly Entity[];
  readonly lists: Lists;
}

/** A product that stores each set of entities when a row first needs it. */
class Service {
  readonly #product: ListsProduct;
  readonly #site: TurnSite;
  #orders: Stored<DatedOrder, OrderLists> | undefined;
  #tickets: Stored<DeskTicket, TicketLists> | undefined;

  constructor(product: ListsProduct, site: TurnSite) {
    this.#product = product;
    this.#site = site;
  }

  async orders(): Promise<Stored<DatedOrder, OrderLists>> {
    assert(this.#tickets === undefined, "the rows of orders come before those of tickets");
    if (this.#orders !== undefined) return this.#orders;
    const entities = [...drawOrders(this.#site)];
    return this.#orders = { entities, lists: await this.#product.storeOrders(entities) };
  }

  async tickets(): Promise<Stored<DeskTicket, TicketLists>> {
    if (this.#tickets !== undefined) return this.#tickets;
    const entities = drawTickets(this.#site);
    return this.#tickets = { entities, lists: await this.#product.storeTickets(entities) };
  }
}

/** Returns a function that makes rows about one set of entities. A row draws each call from its queries. */
function rowsAbout<Entity, Lists>(storedBy: (service: Service) => Promise<Stored<Entity, Lists>>) {
  return (
    name: string,
    title: string,
    queriesOf: (entities: readonly Entity[]) => CheckedQuery<Lists>[],
    callers = 2,
  ): BenchRow<Service> => ({
    name,
    title: `${title}, ${callers} callers`,
    async measure(service, site) {
      const { entities, lists } = await storedBy(service);
      const queries = queriesOf(entities);
      await callForEach(callers, queries, (query) => checkWhole(query, lists));
      const random = seededRandom(BigInt(site.seed));
      const figures = await measureLoad(site, { callers, ms: 4000, warmUpMs: 3000 }, () => {
        const query = pick(random, queries);
        assert(query !== undefined, `--size is large enough for a query of the row ${name}`);
        return checkQuickly(query, lists);
      });
      const { "servers' µs a call": processorUs, "p50, ms": medianMs, MB } = figures;
      return { "servers' µs a call": processorUs, "p50, ms": medianMs, MB };
    },
  });
}

const ordersRow = rowsAbout((service) => service.orders());
const ticketsRow = rowsAbout((service) => service.tickets());

const disk: BenchRow<Service> = {
  name: "tickets-disk",
  title: "the size of the tickets on disk",
  async measure(service) {
    const { lists } = await service.tickets();
    return { "MB on disk": await lists.diskBytes() / 1e6 };
  },
};

export const benchmark: Benchmark<Service> = {
  summary: "Counts, sums, searches and pages of orders and tickets, beside PostgreSQL",
  details: "--size is the number of orders, and there are half as many tickets.\n" +
    "On disk, Ovid counts with its box's whole folder, once the box is idle. PostgreSQL counts with\n" +
    "the table, its indexes and its TOAST data after a vacuum, and without its write-ahead log.\n" +
    "With the defaults, this takes about seven minutes.",
  runtime: "node",
  rounds: 1,
  // PostgreSQL goes first, so that each row of Ovid is printed with its ratio.
  contenders: [{
    name: "pg1",
    title: "PostgreSQL",
    needs: postgresNeeds,
    start: async (site) => new Service(await postgresLists(site), site),
  }, {
    name: "ovid1",
    title: "Ovid, on one box",
    needs: { ovid: true },
    peers: ["pg1"],
    start: (site) => Promise.resolve(new Service(ovidLists(site), site)),
  }],
  rows: [
    ordersRow("orders-count", "the count of one status", countsOfStatus),
    ordersRow("orders-count-by", "the counts of five statuses", countsOfAllStatuses),
    ordersRow("orders-page", "a customer's page by key", (all) => customerPages(all, "byKey"), 16),
    ordersRow(
      "orders-sorted-page",
      "a customer's page by time",
      (all) => customerPages(all, "newestFirst"),
      16,
    ),
    ordersRow("orders-count-all", "the count of all", countOfAll, 16),
    ordersRow("orders-count-few", "the count of one customer", countsOfCustomer, 16),
    ordersRow("orders-count-range", "the count of a fifth of all times", countsOfRange),
    ordersRow("orders-count-top", "the customers with the most orders", countsOfTopCustomers),
    ordersRow("orders-summaries", "a customer's page without contents", summaryPages, 16),
    ordersRow("orders-two-fields", "a customer's orders of one status", statusPages, 16),
    ordersRow("orders-in", "a page of 50 customers by time", pagesOfFiftyCustomers),
    ordersRow(
      "orders-offset",
      "a page by time, at an offset of up to 10,000",
      (all) =>
        pagesAfter(all, { offset: Math.min(10_000, Math.floor(all.length / 10)), limit: 20 }),
    ),
    ordersRow(
      "orders-long-page",
      "a page of 1,000 by time",
      (all) => pagesAfter(all, { offset: 0, limit: 1000 }),
    ),
    ticketsRow("tickets-count-by", "a tenant's counts by status", tenantCounts),
    ticketsRow("tickets-sum", "a tenant's sum of reply times", tenantSum),
    // After rare words, PostgreSQL may keep a generic plan that is far slower for common ones.
    ticketsRow("tickets-common-words", "a page for two common words", commonSearches),
    ticketsRow("tickets-rare-words", "a page for two rare words", rareSearches),
    ticketsRow("tickets-inbox", "a page of unsolved tickets by priority and time", inboxPage),
    disk,
  ],
};
