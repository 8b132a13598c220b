// The short forms of a definition: `calls`, returned answers, and `null` in `requests`.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { defineAgent } from "./define.ts";

const get = z.object({ item: z.string() });
const view = z.object({ left: z.int() });

const stock = defineAgent({
  type: "stock",
  keyedBy: "item",
  protocol: { add: get, get, view },
  requests: { add: null },
  queries: { get: "view" },
  durable: z.object({ left: z.int().default(0), type: z.string().default("secret") }),
  on: {
    add: ({ durable }, _, ctx) => ctx.update({ left: durable.left + 1 }),
    get: ({ durable }) => durable,
  },
});

const prices = {
  protocol: {
    get: z.object({ sku: z.int(), id: z.int() }),
    view: z.object({ cents: z.int(), unit: z.string().default("each") }),
  },
  queries: { get: "view" },
} as const;

const order = defineAgent({
  type: "order",
  keyedBy: "order",
  calls: { stock, prices },
  protocol: {
    place: z.object({ order: z.string() }),
    fill: z.object({ order: z.string() }),
    get: z.object({ order: z.string() }),
    view: z.object({ text: z.string() }),
  },
  requests: { place: "view", fill: "view" },
  queries: { get: "view" },
  durable: z.object({ left: z.int().optional() }),
  on: {
    place: (_, __, ctx) => void ctx.ask("stock", { type: "get", item: "tea" }, { timeoutMs: 1000 }),
    fill: (_, __, ctx) => void ctx.ask("stock", { type: "add", item: "tea" }),
    get: (_, __, ctx) => void ctx.ask("prices", { type: "get", sku: 1 }),
  },
  onAnswer: {
    "stock.add": (_, [answer], ctx) => ctx.answer({ type: "view", text: JSON.stringify(answer) }),
    "stock.get"(_, [{ left }], ctx) {
      ctx.update({ left });
      ctx.ask("prices", { type: "get", sku: 2 });
    },
    "prices.get": ({ durable }, [{ cents, unit }], ctx, { type }) =>
      ctx.answer({ type: "view", text: `${type} ${durable.left} ${cents} ${unit}` }),
  },
  onTimeout: {
    "stock.get": (_, { type, item }, ctx) => ctx.answer({ type: "view", text: `${type} ${item}` }),
  },
});

Deno.test("a handler returns its answer, and a request with null needs none", () => {
  const agent = rig(stock);
  const added = agent.request("ann", { type: "add", item: "tea" });
  assertEquals(added.answer, { type: "done" });
  added.repeat();
  assertEquals(added.answer, { type: "done" });
  const { answer } = agent.request("ann", { type: "get", item: "tea" });
  assertEquals(answer, { type: "view", left: 1 });
});

Deno.test("three agents have a get and a view of their own, also after a restart", () => {
  const agent = rig(order);
  const placed = agent.request("ann", { type: "place", order: "a" });
  agent.take();
  agent.restart();
  agent.advance(200);
  const first = agent.sent.find(({ to }) => to === "stock");
  assertEquals(first?.message, { type: "get", item: "tea" });
  assertThrows(() => agent.answer(first, { type: "view", cents: 3 }), TypeError, "left");
  agent.answer(first, { type: "view", left: 3 });
  // A duplicate must not reach a handler of the caller's own protocol.
  agent.answer(first, { type: "view", left: 4 });
  agent.answer(agent.sent.find(({ to }) => to === "prices"), { type: "view", cents: 200 });
  assertEquals(placed.answer, { type: "view", text: "get 3 200 each" });
});

Deno.test("a query calls too, and a timeout reaches its handler", () => {
  const agent = rig(order);
  const got = agent.request("ann", { type: "get", order: "a" });
  assertEquals(agent.sent[0]?.message.sku, 1);
  agent.answer(agent.sent[0], { type: "view", cents: 100 });
  assertEquals(got.answer, { type: "view", text: "get undefined 100 each" });
  const placed = agent.request("ann", { type: "place", order: "a" });
  agent.advance(1100);
  assertEquals(placed.answer, { type: "view", text: "get tea" });
});

Deno.test("rig.answer() finds a question by either name, and refuses another type of answer", () => {
  const agent = rig(order, { peers: ["ann"] });
  const [first, second] = ["a", "b"].map((order) => agent.request("ann", { type: "get", order }));
  const wrong = () => agent.answer("get", { type: "done" });
  assertThrows(wrong, TypeError, "Cannot answer prices.get by done, expected view");
  agent.answer("prices.get", { type: "view", cents: 1 });
  agent.answer("get", { type: "view", cents: 2 });
  assertEquals([first?.answer?.text, second?.answer?.text], [
    "get undefined 1 each",
    "get undefined 2 each",
  ]);
  assertThrows(() => agent.answer("get", { type: "view", cents: 3 }), TypeError, "a question");
});

Deno.test("a call to a null request takes the answer that earlier code has stored", () => {
  for (const stored of [{ type: "ok", ok: true }, { type: "view", left: 1 }, { type: "done" }]) {
    const agent = rig(order);
    const filled = agent.request("ann", { type: "fill", order: "a" });
    agent.answer(agent.sent[0], stored);
    assertEquals(filled.answer?.text, '{"type":"done"}');
  }
});

Deno.test("a workflow reads each answer by the schema of its callee, also on replay", () => {
  const agent = rig(defineWorkflow({
    type: "quote",
    calls: { stock, prices },
    input: z.null(),
    output: z.string(),
    *run(flow) {
      const { cents, unit } = yield* flow.ask("prices", { type: "get", sku: 1 });
      const { type } = yield* flow.ask("stock", { type: "add", item: "tea" });
      const { left } = yield* flow.ask("stock", { type: "get", item: "tea" });
      return `${cents} ${unit} ${type} ${left}`;
    },
  }));
  agent.request("web", { type: "start", key: "k", input: null });
  for (const answer of [{ type: "view", cents: 5 }, { type: "done" }, { type: "view", left: 2 }]) {
    agent.restart();
    agent.answer(agent.sent.findLast(({ to }) => to !== "web"), answer);
  }
  assertEquals(agent.request("web", { type: "result", key: "k" }).answer?.output, "5 each done 2");
});

Deno.test("defineAgent() refuses calls and null requests that cannot work", () => {
  const refusals = {
    "asks names get, which calls.stock has too": { calls: { stock }, asks: { get: "view" } },
    'calls names "a.b", expected a name without dots': { calls: { "a.b": stock } },
    'calls names "ovid"': { calls: { ovid: stock } },
    'calls names "workflow"': { calls: { workflow: stock } },
    "calls is not an object": { calls: [stock] },
    "calls.stock is undefined. If agents call each other": { calls: { stock: undefined } },
    "calls.stock is neither the definition": { calls: { stock: { default: stock } } },
    "calls.stock has no requests and no queries": { calls: { stock: { protocol: { get } } } },
    "calls.stock has no schema for view": { calls: { stock: { ...prices, protocol: { get } } } },
    "onAnswer.get handles no question of calls or asks, expected one of stock.add, stock.get": {
      calls: { stock },
      onAnswer: { get() {} },
    },
    "protocol has its own done": { protocol: { get, done: view }, requests: { get: null } },
    "queries names null": { queries: { get: null }, on: { get() {} } },
  };
  for (const [says, parts] of Object.entries(refusals)) {
    const definition = { type: "wrong", protocol: { get, view }, on: {}, ...parts };
    assertThrows(() => defineAgent(definition as never), TypeError, says);
  }
});
