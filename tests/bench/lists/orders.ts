// The orders of `bench lists`, and the queries about them. Each customer has 25 orders, and each
// status a fifth of all.

import { randomInteger, seededRandom } from "../../../core/random.ts";
import type { Settings } from "../harness/benchmark.ts";
import {
  type Contents,
  contentsOf,
  keyOf,
  ordersPerCustomer,
  pageSize,
  statuses,
} from "../orders/orders.ts";
import { type CheckedQuery, type CountsByValue, countValues } from "./queries.ts";

export interface DatedOrder extends Contents {
  readonly key: string;
  readonly status: string;
  /** No two orders of one customer have the same time. */
  readonly at: number;
}

/** What a product answers about the orders. */
export interface OrderLists {
  count(status: string): Promise<number>;
  countByStatus(): Promise<CountsByValue>;
  /** The first `pageSize` orders of a customer, with their contents. */
  page(customer: string, order: "byKey" | "newestFirst"): Promise<DatedOrder[]>;
  countAll(): Promise<number>;
  countOfCustomer(customer: string): Promise<number>;
  countBetween(earliest: number, end: number): Promise<number>;
  /** The `pageSize` customers with the most orders, and among equals the first by name. */
  countByCustomer(): Promise<CountsByValue>;
  /** The first `pageSize` orders of a customer, with only their indexed fields. */
  summaries(customer: string): Promise<OrderSummary[]>;
  pageOfStatus(customer: string, status: string): Promise<DatedOrder[]>;
  /** The oldest `pageSize` orders of all these customers. */
  pageOfCustomers(customers: string[]): Promise<DatedOrder[]>;
  /** `limit` of all orders by time, after the oldest `offset`. */
  pageAfter(offset: number, limit: number): Promise<DatedOrder[]>;
}

export type OrderSummary = Omit<DatedOrder, "address" | "lines">;

type OrderQuery = CheckedQuery<OrderLists>;

const timesMax = 1e6;

/** `size`, rounded up to whole customers. */
export const orderCountOf = ({ size }: Pick<Settings, "size">): number =>
  Math.ceil(size / ordersPerCustomer) * ordersPerCustomer;

/** The orders in the order of their keys. */
export function* drawOrders(settings: Pick<Settings, "size" | "seed">): Generator<DatedOrder> {
  const random = seededRandom(BigInt(settings.seed));
  const count = orderCountOf(settings);
  const customerCount = count / ordersPerCustomer;
  for (let number = 0; number < count; number++) {
    const ofCustomer = Math.floor(number / customerCount);
    yield {
      key: keyOf(number),
      status: statuses[ofCustomer % statuses.length] ?? "",
      at: ordersPerCustomer * randomInteger(random, 0, timesMax) + ofCustomer,
      ...contentsOf(number, count),
    };
  }
}

export function countsOfStatus(orders: readonly DatedOrder[]): OrderQuery[] {
  return statuses.map((status) => ({
    title: `the count of ${status}`,
    expected: orders.filter((order) => order.status === status).length,
    run: (lists) => lists.count(status),
  }));
}

export function countsOfAllStatuses(orders: readonly DatedOrder[]): OrderQuery[] {
  const expected = countValues(orders.map(({ status }) => status));
  return [{ title: "the counts by status", expected, run: (lists) => lists.countByStatus() }];
}

export function customerPages(
  orders: readonly DatedOrder[],
  order: Parameters<OrderLists["page"]>[1],
): OrderQuery[] {
  return Array.from(byCustomer(orders), ([customer, own]) => ({
    title: `the page of ${customer}`,
    expected: (order === "byKey" ? own : own.toSorted((a, b) => b.at - a.at)).slice(0, pageSize),
    run: (lists) => lists.page(customer, order),
  }));
}

function byCustomer(orders: readonly DatedOrder[]): Map<string, DatedOrder[]> {
  const groups = new Map<string, DatedOrder[]>();
  for (const each of orders) groups.set(each.customer, [...groups.get(each.customer) ?? [], each]);
  return groups;
}

/** Orders with the same time stay in the order of their keys. */
const byTime = (orders: readonly DatedOrder[]): DatedOrder[] =>
  orders.toSorted((a, b) => a.at - b.at);

export function countOfAll({ length }: readonly DatedOrder[]): OrderQuery[] {
  return [{ title: "the count of all", expected: length, run: (lists) => lists.countAll() }];
}

export function countsOfCustomer(orders: readonly DatedOrder[]): OrderQuery[] {
  return Array.from(byCustomer(orders), ([customer, own]) => ({
    title: `the count of ${customer}`,
    expected: own.length,
    run: (lists) => lists.countOfCustomer(customer),
  }));
}

/** Each range has a fifth of all times. */
export function countsOfRange(orders: readonly DatedOrder[]): OrderQuery[] {
  const length = ordersPerCustomer * timesMax / 5;
  return [0, 1, 2, 3, 4].map((fifth) => fifth * length).map((earliest) => ({
    title: `the count from ${earliest}`,
    expected: orders.filter(({ at }) => at >= earliest && at < earliest + length).length,
    run: (lists) => lists.countBetween(earliest, earliest + length),
  }));
}

export function countsOfTopCustomers(orders: readonly DatedOrder[]): OrderQuery[] {
  const top = [...byCustomer(orders).keys()].sort().slice(0, pageSize);
  const expected = Object.fromEntries(top.map((customer) => [customer, ordersPerCustomer]));
  return [{ title: "the counts by customer", expected, run: (lists) => lists.countByCustomer() }];
}

export function summaryPages(orders: readonly DatedOrder[]): OrderQuery[] {
  return Array.from(byCustomer(orders), ([customer, own]) => ({
    title: `the summaries of ${customer}`,
    expected: own.slice(0, pageSize).map(({ key, status, at }) => ({ key, customer, status, at })),
    run: (lists) => lists.summaries(customer),
  }));
}

export function statusPages(orders: readonly DatedOrder[]): OrderQuery[] {
  return Array.from(byCustomer(orders), ([customer, own]) => ({
    title: `the paid orders of ${customer}`,
    expected: own.filter(({ status }) => status === "paid"),
    run: (lists) => lists.pageOfStatus(customer, "paid"),
  }));
}

export function pagesOfFiftyCustomers(orders: readonly DatedOrder[]): OrderQuery[] {
  const [customers, sorted] = [[...byCustomer(orders).keys()], byTime(orders)];
  return Array.from({ length: Math.min(100, Math.ceil(customers.length / 50)) }, (_, number) => {
    const chosen = customers.slice(50 * number, 50 * number + 50);
    const isChosen = new Set(chosen);
    return {
      title: `the page of the customers from ${chosen[0]}`,
      expected: sorted.filter(({ customer }) => isChosen.has(customer)).slice(0, pageSize),
      run: (lists) => lists.pageOfCustomers(chosen),
    };
  });
}

export function pagesAfter(
  orders: readonly DatedOrder[],
  { offset, limit }: { offset: number; limit: number },
): OrderQuery[] {
  return [{
    title: `${limit} orders after the first ${offset}`,
    expected: byTime(orders).slice(offset, offset + limit),
    run: (lists) => lists.pageAfter(offset, limit),
  }];
}
