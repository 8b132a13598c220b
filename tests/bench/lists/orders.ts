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
}

type OrderQuery = CheckedQuery<OrderLists>;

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
      at: ordersPerCustomer * randomInteger(random, 0, 1e6) + ofCustomer,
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
  const byCustomer = new Map<string, DatedOrder[]>();
  for (const each of orders) {
    byCustomer.set(each.customer, [...byCustomer.get(each.customer) ?? [], each]);
  }
  return Array.from(byCustomer, ([customer, own]) => ({
    title: `the page of ${customer}`,
    expected: (order === "byKey" ? own : own.toSorted((a, b) => b.at - a.at)).slice(0, pageSize),
    run: (lists) => lists.page(customer, order),
  }));
}
