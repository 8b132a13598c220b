// The job of a shop: orders of about 500 bytes, which are read, updated with an idempotency key, and listed by customer.
// Calls pick their orders at random, and check each answer against the updates so far.

import { createHash, randomInt, randomUUID } from "node:crypto";

export interface Contents {
  readonly customer: string;
  readonly address: string;
  readonly lines: readonly { sku: string; title: string; units: number; cents: number }[];
}

interface Progress {
  readonly status: string;
  readonly note: string;
}

export type Order = Contents & Progress & { readonly revision: number };

/** What a product does with orders. A write returns the order's new revision. */
export interface Shop {
  create(order: string, contents: Contents): Promise<number>;
  update(order: string, progress: Progress, idempotencyKey: string): Promise<number>;
  read(order: string): Promise<Order | undefined>;
  /** The first `pageSize` orders of a customer, by their keys. */
  page(customer: string): Promise<(Order | undefined)[]>;
  /** Finishes the background work that so many writes have left. */
  settle(writes: number): Promise<void>;
  /** Starts all servers again, after a crash. */
  restart(): void;
  /** How many leaders were elected since the servers started, if the product elects any. */
  countElections?(): Promise<number>;
}

export const ordersPerCustomer = 25;
export const pageSize = 20;
export const statuses = ["paid", "packed", "sent", "received", "returned"];

export const keyOf = (number: number): string => `order-${1e7 + number}`;
export const customerOf = (number: number, count: number): string =>
  `customer-${number % (count / ordersPerCustomer)}`;

/** One of `count` orders. Its texts are digests, which no product can compress much. */
export function contentsOf(number: number, count: number): Contents {
  const text = createHash("shake256", { outputLength: 150 }).update(`${number}`).digest(
    "base64url",
  );
  const lines = [60, 95, 130, 165].map((at, index) => (
    {
      sku: text.slice(at, at + 10),
      title: text.slice(at + 10, at + 35),
      units: index + 1,
      cents: 10 * at,
    }
  ));
  return { customer: customerOf(number, count), address: text.slice(0, 60), lines };
}

/** What is known of an order. Its revision lies between its answered and its begun writes. */
interface Expected {
  readonly address: string;
  answered: number;
  begun: number;
}

export class Orders {
  readonly count: number;
  readonly #shop: Shop;
  readonly #expected: Expected[] = [];

  /** @param countMin Is rounded up, so that all customers have as many orders. */
  constructor(shop: Shop, countMin: number) {
    this.count = ordersPerCustomer * Math.ceil(countMin / ordersPerCustomer);
    this.#shop = shop;
  }

  /** All orders must be created before any other work. */
  async create(number: number): Promise<void> {
    const contents = contentsOf(number, this.count);
    this.#expected[number] = { address: contents.address, answered: 1, begun: 1 };
    this.#checkRevision(number, 1, await this.#shop.create(keyOf(number), contents));
  }

  /** One update in a thousand is sent twice, and must take effect once. */
  async update(): Promise<void> {
    const [number, key] = [randomInt(this.count), randomUUID()];
    const expected = this.#expectedOf(number);
    const least = expected.answered + 1;
    const progress = { status: statuses[expected.begun++ % statuses.length] ?? "", note: key };
    for (let copies = randomInt(1000) === 0 ? 2 : 1; copies > 0; copies--) {
      this.#checkRevision(number, least, await this.#shop.update(keyOf(number), progress, key));
    }
    expected.answered++;
  }

  read(): Promise<void> {
    return this.readOne(randomInt(this.count));
  }

  async readOne(number: number): Promise<void> {
    const least = this.#expectedOf(number).answered;
    this.#checkOrder(number, least, await this.#shop.read(keyOf(number)));
  }

  async page(): Promise<void> {
    const customerCount = this.count / ordersPerCustomer;
    const first = randomInt(customerCount);
    const numbers = Array.from({ length: pageSize }, (_, at) => first + at * customerCount);
    const least = numbers.map((number) => this.#expectedOf(number).answered);
    const orders = await this.#shop.page(customerOf(first, this.count));
    numbers.forEach((number, at) => this.#checkOrder(number, least[at] ?? NaN, orders[at]));
  }

  /** Of ten calls, one is a page, three are updates, and six are reads. Returns which it was. */
  async mix(): Promise<string> {
    const tenth = randomInt(10);
    const kind = tenth === 0 ? "page" : tenth <= 3 ? "update" : "read";
    await this[kind]();
    return kind;
  }

  #expectedOf(number: number): Expected {
    const expected = this.#expected[number];
    if (expected === undefined) throw new Error(`${keyOf(number)} was not created`);
    return expected;
  }

  #checkOrder(number: number, least: number, order: Order | undefined): void {
    if (order?.address !== this.#expectedOf(number).address || order.lines.length !== 4) {
      throw new Error(`Wrong contents of ${keyOf(number)}: ${JSON.stringify(order)}`);
    }
    this.#checkRevision(number, least, order.revision);
  }

  #checkRevision(number: number, least: number, revision: number): void {
    const most = this.#expectedOf(number).begun;
    if (revision >= least && revision <= most) return;
    throw new Error(
      `Wrong revision of ${keyOf(number)}: ${revision}, expected ${least} to ${most}`,
    );
  }
}
