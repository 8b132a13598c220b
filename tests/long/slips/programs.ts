// Right programs, into which messages_test.ts plants its mistakes.

export const service: string = `import { defineAgent } from "../../../mod.ts";
import { z } from "zod";

export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    add: z.object({ order: z.string(), item: z.string(), cents: z.int() }),
    pay: z.object({ order: z.string() }),
    get: z.object({ order: z.string() }),
    reserve: z.object({ item: z.string() }),
    reserved: z.object({ left: z.int() }),
    total: z.object({ cents: z.int() }),
    ok: z.object({}),
    state: z.object({ items: z.array(z.string()), paid: z.boolean() }),
  },
  requests: { add: "total", pay: "ok" },
  queries: { get: "state" },
  asks: { reserve: "reserved" },
  timers: ["expire"],
  activities: { charge: { input: z.object({ cents: z.int() }), output: z.string() } },
  durable: z.object({
    items: z.array(z.string()).default([]),
    cents: z.int().default(0),
    paid: z.boolean().default(false),
  }),
  index: ({ paid }) => ({ paid }),
  on: {
    add({ durable }, { item, cents }, ctx) {
      ctx.update({ items: [...durable.items, item], cents: durable.cents + cents });
      ctx.ask("stock", { type: "reserve", item });
      ctx.setAlarm("expire", ctx.wallNow + 1000);
      ctx.answer({ type: "total", cents: durable.cents });
    },
    pay({ durable }, _, ctx) {
      ctx.run("charge", { cents: durable.cents });
    },
    get({ durable }, _, ctx) {
      ctx.answer({ type: "state", items: durable.items, paid: durable.paid });
    },
  },
  onResult: {
    charge(_state, result, ctx) {
      ctx.update({ paid: result.ok });
      ctx.answer({ type: "ok" });
    },
  },
  onTimer: {
    expire(_state, ctx) {
      ctx.delete();
    },
  },
});
`;

export const counter: string = `import { defineAgent } from "../../../mod.ts";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  protocol: { add: z.object({ amount: z.int() }) },
  durable: () => ({ total: 0 }),
  record: z.int(),
  apply(durable, amount) {
    durable.total += amount;
  },
  check({ durable }) {
    if (durable.total < 0) throw new Error("negative");
  },
  on: {
    add(_state, { amount }, ctx) {
      ctx.append(amount);
    },
  },
});
`;

export const workflow: string = `import { defineWorkflow } from "../../../mod.ts";
import { z } from "zod";

export default defineWorkflow({
  type: "expense",
  input: z.object({ cents: z.int() }),
  output: z.string(),
  activities: { pay: { input: z.object({ cents: z.int() }), output: z.string() } },
  signals: { decide: z.object({ approve: z.boolean() }) },
  *run(flow, { cents }) {
    const decision = yield* flow.signal("decide");
    if (!decision.approve) return "rejected";
    return yield* flow.run("pay", { cents });
  },
});
`;

/** Code whose protocol is wholly or partly a type parameter, which a change of an alias can break. */
export const generic: string = `import { defineAgent } from "../../../mod.ts";
import type { AnswerTo, Context, Protocol, Question, Received } from "../../../core/contract/agent.ts";
import { z } from "zod";

export function relay<P extends Protocol, Q extends keyof P, Ans>(
  ctx: Context<unknown, P, never, never, never, never, Q, Ans>,
  question: Question<P, Q>,
  answer: AnswerTo<P, Ans>,
): void {
  ctx.ask("peer", question);
  ctx.answer(answer);
}

export function withParts<S extends { readonly durable: () => { n: number } }>(parts: S, receipt: <T>(value: T) => T) {
  const protocol = { get: z.object({ key: z.string() }), ok: z.object({ count: z.int() }) };
  return defineAgent({
    ...parts,
    type: "parts",
    keyedBy: "key",
    protocol,
    queries: { get: "ok" },
    on: { get: () => receipt({ count: 1 }) },
  });
}

export function counted<T extends { count: number }>(answer: T) {
  const protocol = { get: z.object({}), ok: z.object({ count: z.int() }) };
  return defineAgent({ type: "counted", protocol, queries: { get: "ok" }, on: { get: (_state) => answer } });
}

export function echo<T extends z.ZodType<string, string>>(value: T) {
  const protocol = { get: z.object({ value }), ok: z.object({ count: z.int() }) };
  const ok: Received<typeof protocol, "ok"> = { type: "ok", count: 1 };
  return defineAgent({
    type: "echo",
    protocol,
    queries: { get: "ok" },
    on: { get: (_state, _message, ctx) => ctx.answer(ok) },
  });
}
`;

/** An agent and a workflow that call an agent, a part and a workflow. */
export const caller: string =
  `import { type ContextOf, defineAgent, defineWorkflow, type FlowOf } from "../../../mod.ts";
import { z } from "zod";

const item = z.object({ item: z.string() });

const stock = defineAgent({
  type: "stock",
  keyedBy: "item",
  protocol: { add: item, take: item, get: item, view: z.object({ left: z.int(), note: z.string().optional() }) },
  requests: { add: null, take: "view" },
  queries: { get: "view" },
  durable: z.object({ left: z.int().default(0) }),
  on: {
    add: ({ durable }, _, ctx) => ctx.update({ left: durable.left + 1 }),
    take({ durable }, _, ctx) {
      ctx.update({ left: durable.left - 1 });
      return { left: durable.left };
    },
    get: () => ({ left: 0 }),
  },
});

const prices = {
  protocol: { get: z.object({ sku: z.int() }), view: z.object({ cents: z.int() }) },
  queries: { get: "view" },
} as const;

const quoting = { calls: { stock, prices }, input: z.null(), output: z.int() } as const;

function* price(flow: FlowOf<typeof quoting>) {
  return (yield* flow.ask("prices", { type: "get", sku: 2 })).cents;
}

const quote = defineWorkflow({
  ...quoting,
  type: "quote",
  *run(flow) {
    const { left } = yield* flow.ask("stock", { type: "take", item: "cup" });
    return left * (yield* price(flow));
  },
});

const parts = {
  calls: { stock, prices, quote },
  protocol: { place: z.object({ order: z.string() }), placed: z.object({ cents: z.int() }) },
  requests: { place: "placed" },
} as const;

function fill(ctx: ContextOf<typeof parts>): void {
  ctx.ask("stock", { type: "add", item: "pot" });
}

function finish(ctx: ContextOf<Omit<typeof parts, "calls">>, cents: number): void {
  ctx.answer({ type: "placed", cents });
}

export const order = defineAgent({
  ...parts,
  type: "order",
  keyedBy: "order",
  durable: z.object({}),
  on: {
    place(_state, _message, ctx) {
      fill(ctx);
      ctx.ask("stock", { type: "get", item: "tea" });
      ctx.ask("quote", { type: "start", key: ctx.key, input: null, wait: true });
    },
  },
  onAnswer: {
    "stock.add": (_state, [{ type }]) => void (type satisfies "done"),
    "stock.get": (_state, [answer], ctx) => finish(ctx, answer.left),
    "quote.start": (_state, [{ output = 0 }], ctx) => finish(ctx, output),
  },
  onTimeout: { "prices.get": (_state, { sku }, ctx) => finish(ctx, sku) },
});

export const mixed = defineAgent({
  type: "mixed",
  calls: { stock },
  protocol: { ping: z.object({}), pong: z.object({}) },
  asks: { ping: "pong" },
  start(_state, ctx) {
    ctx.ask("peers", { type: "ping" });
    ctx.ask("stock", { type: "get", item: "jar" });
  },
  on: {},
  onAnswer: { ping: (_state, [{ type }]) => void (type satisfies "pong") },
});
`;

/** A service and its client, written as the manual writes them. */
export const shop: string = `import { defineAgent } from "../../../mod.ts";
import type { AgentClient } from "../../../client/mod.ts";
import { z } from "zod";

const key = z.object({ order: z.string() });
const line = z.object({ item: z.string(), cents: z.int() });
const view = z.object({ status: z.enum(["open", "paid"]), lines: z.array(line), cents: z.int() });

const stock = {
  protocol: { reserve: z.object({ item: z.string(), units: z.int() }) },
  requests: { reserve: null },
} as const;

const order = defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    add: key.extend({ line }),
    pay: key,
    refund: key,
    get: key,
    total: z.object({ cents: z.int(), count: z.int() }),
    view,
  },
  requests: { add: "total", pay: "view", refund: null },
  queries: { get: "view" },
  fromClients: ["add", "pay", "get"],
  calls: { stock },
  timers: ["expire"],
  activities: { charge: { input: z.object({ cents: z.int() }), output: z.string() } },
  durable: z.object({
    status: z.enum(["open", "paid"]).default("open"),
    lines: z.array(line).default([]),
    cents: z.int().default(0),
    receipt: z.string().optional(),
  }),
  index: ({ status }) => ({ status }),
  on: {
    add({ durable }, { line }, ctx) {
      ctx.update({ lines: [...durable.lines, line], cents: durable.cents + line.cents });
      ctx.ask("stock", { type: "reserve", item: line.item, units: 1 });
      ctx.setAlarm("expire", ctx.wallNow + 1000);
      return { cents: durable.cents, count: durable.lines.length };
    },
    pay({ durable }, _, ctx) {
      if (durable.status === "paid") return { status: "paid", lines: [], cents: 0 };
      ctx.run("charge", { cents: durable.cents });
    },
    refund(_state, _message, ctx) {
      ctx.clear("receipt");
    },
    get: ({ durable }) => ({ status: durable.status, lines: durable.lines, cents: durable.cents }),
  },
  onResult: {
    charge({ durable }, result, ctx) {
      if (result.ok) ctx.update({ status: "paid", receipt: result.value });
      ctx.answer({ type: "view", status: durable.status, lines: durable.lines, cents: 0 });
    },
  },
  onTimer: { expire: (_state, ctx) => ctx.delete() },
});

export async function buy(client: AgentClient<typeof order>): Promise<z.infer<typeof view>> {
  await client.ask({ type: "add", order: "a", line: { item: "tea", cents: 1 } });
  return await client.ask({ type: "pay", order: "a" });
}
`;

/** An invariant that reads the steps of a workflow, and a client that reads its answer. */
export const steps: string = `import { defineWorkflow } from "../../../mod.ts";
import type { AgentClient } from "../../../client/mod.ts";
import type { RunView } from "../../../sim/checks/step_views.ts";
import { z } from "zod";

const seats = z.object({ seats: z.array(z.string()) });
const stock = { protocol: { take: z.object({ n: z.int() }), seats }, requests: { take: "seats" } } as const;

const trip = defineWorkflow({
  type: "trip",
  input: z.null(),
  output: seats,
  fromClients: ["start", "decide"],
  calls: { stock },
  activities: { pay: { input: z.int(), output: z.object({ receipt: z.string() }) } },
  signals: { decide: z.object({ approve: z.boolean() }) },
  children: { mail: { input: z.string(), output: z.object({ sent: z.int() }) } },
  *run(flow) {
    const taken: z.infer<typeof seats> = yield* flow.ask("stock", { type: "take", n: 1 });
    return taken;
  },
});

export function read({ steps }: RunView<typeof trip>): [string?, boolean?, number?, string?] {
  const paid = steps.find((step) => step.name === "pay");
  const decided = steps.find((step) => step.name === "decide");
  const mailed = steps.find((step) => step.kind === "child");
  const taken = steps.find((step) => step.name === "take");
  return [paid?.result?.receipt, decided?.result?.approve, mailed?.result?.sent, taken?.result?.seats[0]];
}

export async function book(client: AgentClient<typeof trip>): Promise<z.infer<typeof seats> | undefined> {
  return (await client.ask({ type: "start", key: "a", input: null })).output;
}
`;

/** {@linkcode shop}, with each request declared in one place. */
export const declaredShop: string = shop.replace(
  /protocol: \{\n[^]*?queries: .*/,
  `requests: {
    add: { input: key.extend({ line }), output: z.object({ cents: z.int(), count: z.int() }) },
    pay: { input: key, output: view },
    refund: { input: key },
  },
  queries: { get: { input: key, output: view } },`,
).replace('type: "view"', 'type: "pay.done"');
