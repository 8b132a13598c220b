import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineAgent } from "./define.ts";

const input = z.object({ item: z.string() });
const output = z.object({ items: z.array(z.string()) });
const part = {
  requests: { add: { input, output }, clear: { input: z.object({}) } },
  queries: { get: { input: z.object({}), output } },
};

const cartOf = (more = {}) =>
  defineAgent({
    ...part,
    type: "cart",
    durable: z.object({ items: z.array(z.string()).default([]) }),
    on: {
      add({ durable }, { item }, ctx) {
        ctx.update({ items: [...durable.items, item] });
        return { items: durable.items };
      },
      clear: (_, __, ctx) => ctx.update({ items: [] }),
      get: ({ durable }) => ({ items: durable.items }),
    },
    ...more,
  });

Deno.test("a declared request has its schemas, and an answer that is named after it", () => {
  const cart = rig(cartOf());
  const answerTo = (message) => cart.request("ann", message).answer;
  assertEquals(answerTo({ type: "add", item: "tea" }), { type: "add.done", items: ["tea"] });
  assertEquals(answerTo({ type: "get" }), { type: "get.done", items: ["tea"] });
  assertEquals(answerTo({ type: "clear" }), { type: "done" });
  assertThrows(() => answerTo({ type: "add", item: 1 }), TypeError, "expected string");
});

Deno.test("a definition can be spread into another, and leaves its parts as they were", () => {
  const copy = defineAgent({ ...cartOf(), type: "basket" });
  assertEquals(copy.requests, { add: "add.done", clear: "done" });
  assertEquals(part.requests.add, { input, output });
});

Deno.test("a part with declarations can be called", () => {
  const callerOf = (carts) =>
    defineAgent({ type: "buyer", calls: { carts }, requests: {}, on: {} }).calls.carts;
  assertEquals(callerOf(part), callerOf(cartOf()));
  assertThrows(() => callerOf({ requests: { add: {} } }), TypeError, "calls.carts.requests.add");
});

Deno.test("a mistake in a declaration is named", () => {
  const mistakes = {
    "requests.add is a schema, expected { input, output }": { requests: { add: input } },
    'requests.add: unknown option "ouput"': { requests: { add: { input, ouput: output } } },
    "requests.add.input is not a schema": { requests: { add: { input: {} } } },
    "requests.add.output is not a schema": { requests: { add: { input, output: undefined } } },
    "queries.get.output is not a schema": { queries: { get: { input } } },
    "declares add, which is in protocol too": { protocol: { add: input } },
    "declares get.done, which is in protocol too": { protocol: { "get.done": output } },
    "add is in both requests and queries": { queries: { ...part.queries, add: { input, output } } },
  };
  for (const [why, more] of Object.entries(mistakes)) {
    assertThrows(() => cartOf(more), TypeError, why);
  }
});
