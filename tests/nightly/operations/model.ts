// The model of the service: the data that follow from a list of acknowledged requests. Data are compared as facts,
// which are lines such as "accounts a1 paid:7".

import { assert } from "@std/assert";

export const agents = ["accounts", "orders", "users", "tally"] as const;
export type Agent = typeof agents[number];

export type Request = Readonly<
  | { type: "credit"; account: string; mark: string; ballast: string }
  | { type: "pay"; account: string; mark: string; to: string }
  | { type: "start"; key: string; input: { account: string } }
  | { type: "ship"; key: string }
  | { type: "put"; user: string; email: string; team: string; isFragile: boolean; ballast: string }
  | { type: "remove"; user: string }
>;

export const agentOf: Readonly<Record<Request["type"], Agent>> = {
  credit: "accounts",
  pay: "accounts",
  start: "orders",
  ship: "orders",
  put: "users",
  remove: "users",
};

export class Model {
  /** The email of each user. */
  readonly emails = new Map<string, string>();
  /** The account of each order that waits for its signal. */
  readonly openOrders = new Map<string, string>();
  /** Facts that hold as soon as their request is acknowledged, without those of users. */
  readonly #immediate: string[] = [];
  /** Facts that pending work brings about. */
  readonly #eventual: string[] = [];

  /** The facts that every read must find. */
  get immediateFacts(): string[] {
    return [
      ...this.#immediate,
      ...Array.from(this.emails, ([user, email]) => `users ${user} ${email}`),
    ];
  }

  /** All facts, once no work is pending. */
  get facts(): string[] {
    return [...this.immediateFacts, ...this.#eventual];
  }

  /** Whether the service must refuse a request, since another user has its email. */
  isTaken(request: Request): boolean {
    return request.type === "put" &&
      this.emails.entries().some(([user, email]) =>
        email === request.email && user !== request.user
      );
  }

  apply(request: Request): void {
    switch (request.type) {
      case "credit":
        this.#immediate.push(`accounts ${request.account} ${request.mark}`);
        break;
      case "pay": {
        const { account, mark, to } = request;
        const own = ["saw:got", "mailed", "counted"].map((effect) =>
          `accounts ${account} ${effect}:${mark}`
        );
        this.#immediate.push(`accounts ${account} paid:${mark}`);
        this.#eventual.push(...own, `accounts ${to} got:${mark}`, `tally all ${mark}`);
        break;
      }
      case "start":
        this.openOrders.set(request.key, request.input.account);
        this.#immediate.push(`orders ${request.key} started`);
        this.#eventual.push(`accounts ${request.input.account} ordered:${request.key}`);
        break;
      case "ship": {
        const { key } = request;
        this.#eventual.push(
          `accounts ${this.openOrders.get(key)} shipped:${key}`,
          `orders ${key} done`,
        );
        assert(this.openOrders.delete(key), "only an open order is shipped");
        break;
      }
      case "put":
        if (!this.isTaken(request)) this.emails.set(request.user, request.email);
        break;
      case "remove":
        this.emails.delete(request.user);
    }
  }
}

/** The facts of `some` that `others` lacks, or has less often. */
export function surplusOf(some: readonly string[], others: readonly string[]): string[] {
  const unmatched = Map.groupBy(others, (fact) => fact);
  return some.filter((fact) => unmatched.get(fact)?.pop() === undefined);
}
