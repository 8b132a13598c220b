// Requests and queries that are declared with their schemas.

import { type ContextOf, defineAgent, defineWorkflow } from "ovid";
import type { AgentClient } from "ovid/client";
import { rig } from "ovid/sim";
import { z } from "zod";

const cart = z.string();
const items = z.object({ items: z.array(z.string()), status: z.enum(["open", "full"]) });

const parts = {
  requests: {
    add: { input: z.object({ cart, item: z.string(), count: z.int().default(1) }), output: items },
    clear: { input: z.object({ cart }) },
  },
  queries: { get: { input: z.object({ cart }), output: items } },
} as const;

export function answerLater(ctx: ContextOf<typeof parts>): void {
  ctx.answer({ type: "add.done", items: [], status: "open" });
  // @ts-expect-error: the answer lacks status
  ctx.answer({ type: "add.done", items: [] });
  // @ts-expect-error: a service has no plain messages
  ctx.reply({ type: "add.done", items: [], status: "open" });
}

const carts = defineAgent({
  ...parts,
  type: "cart",
  keyedBy: "cart",
  fromClients: ["add", "get"],
  volatile: ["clear"],
  durable: z.object({ items: z.array(z.string()).default([]) }),
  index: ({ items }) => ({ items }),
  on: {
    add({ durable }, { item, count }, ctx) {
      ctx.update({ items: [...durable.items, item.repeat(count)] });
      return { items: durable.items, status: "open" };
    },
    clear: (_, __, ctx) => ctx.update({ items: [] }),
    get: ({ durable }) => ({ items: durable.items, status: "full" }),
  },
});

defineAgent({
  type: "both forms",
  protocol: { old: z.object({}), aged: z.object({ years: z.int() }), said: z.object({}) },
  requests: { old: "aged", young: { input: z.object({ days: z.int() }), output: items } },
  calls: { carts, part: parts },
  on: {
    old: () => ({ years: 1 }),
    young(_, { days }, ctx) {
      ctx.publish({ type: "said" });
      ctx.ask("carts", { type: "add", cart: days.toFixed(), item: "" });
      ctx.ask("part", { type: "clear", cart: "" });
      // @ts-expect-error: the question lacks item
      ctx.ask("part", { type: "add", cart: "" });
    },
  },
  onAnswer: {
    "carts.add": (_, [{ items, status }], ctx) => ctx.answer({ type: "young.done", items, status }),
    "part.get": (_, [{ type }]) => void (type satisfies "get.done"),
  },
});

defineAgent({
  type: "mistakes",
  requests: {
    lacking: { input: z.object({}), output: items },
    silent: { input: z.object({}) },
  },
  on: {
    // @ts-expect-error: the answer lacks status
    lacking: () => ({ items: [] }),
    // @ts-expect-error: the request has no output
    silent: () => ({ items: [] }),
  },
});

defineAgent({
  type: "query without output",
  // @ts-expect-error: a query needs an output
  queries: { get: { input: z.object({}) } },
  on: {},
});

defineWorkflow({
  type: "buyer",
  input: z.null(),
  output: z.enum(["open", "full"]),
  calls: { carts },
  *run(flow) {
    return (yield* flow.ask("carts", { type: "add", cart: "", item: "" })).status;
  },
});

export async function use(client: AgentClient<typeof carts>): Promise<string[]> {
  (await client.ask({ type: "add", cart: "", item: "" })).type satisfies "add.done";
  // @ts-expect-error: fromClients does not name it
  await client.ask({ type: "clear", cart: "" });
  rig(carts).request("ann", { type: "clear", cart: "" });
  const { entities } = await client.list({ ask: { type: "get" } });
  return entities.flatMap(({ answer }) => answer.items);
}
