// The orders in Ovid: calls of the agent in ../order.ts.

import { type Order, pageSize, type Shop } from "./orders.ts";

/** What is used of an `AgentClient`. */
interface OrderClient {
  ask(message: object, options?: object): Promise<Order>;
  list(query: object): Promise<{ entities: { answer: Order }[] }>;
}

export function shopOf(client: OrderClient): Shop {
  return {
    create: async (order, contents) =>
      (await client.ask({ type: "create", order, ...contents })).revision,
    update: async (order, progress, idempotencyKey) =>
      (await client.ask({ type: "update", order, ...progress }, { idempotencyKey })).revision,
    remember: (orders, keys) =>
      Promise.all(
        orders.map((order, at) =>
          client.ask({ type: "touch", order }, { idempotencyKey: keys[at] })
        ),
      ),
    read: (order) => client.ask({ type: "read", order }),
    async page(customer) {
      const page = await client.list({
        where: { customer },
        limit: pageSize,
        ask: { type: "read" },
      });
      return page.entities.map(({ answer }) => answer);
    },
  };
}
