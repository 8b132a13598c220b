// Agents and workflows that call each other by `calls`, on one box, on three, and in shards.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { simulate, SimulationError } from "../../sim/mod.ts";
import { World } from "../../sim/world/world.ts";

const key = z.object({ key: z.string() });

const stockPart = {
  protocol: { add: key, get: key, view: z.object({ left: z.int() }) },
  requests: { add: null },
  queries: { get: "view" },
} as const;

const stock = defineAgent({
  ...stockPart,
  type: "stock",
  keyedBy: "key",
  calls: { stock: stockPart },
  durable: z.object({ left: z.int().default(0) }),
  on: {
    add({ durable }, { key }, ctx) {
      ctx.update({ left: durable.left + 1 });
      if (key !== "all") ctx.ask("stock", { type: "add", key: "all" });
    },
    get: ({ durable }) => durable,
  },
});

const refill = defineWorkflow({
  type: "refill",
  calls: { stock },
  input: z.string(),
  output: z.int(),
  *run(flow, key) {
    yield* flow.ask("stock", { type: "add", key });
    return (yield* flow.ask("stock", { type: "get", key })).left;
  },
});

const shop = defineAgent({
  type: "shop",
  keyedBy: "key",
  calls: { stock, refill },
  protocol: { add: key, get: key, view: z.object({ text: z.string() }) },
  requests: { add: "view" },
  queries: { get: "view" },
  durable: z.object({}),
  on: {
    add: (_, { key }, ctx) =>
      void ctx.ask("refill", { type: "start", key, input: `of ${key}`, wait: true }),
    get: (_, __, ctx) => void ctx.ask("stock", { type: "get", key: "all" }),
  },
  onAnswer: {
    "refill.start": (_, [{ output }], ctx) => ctx.answer({ type: "view", text: `has ${output}` }),
    "stock.get": (_, [{ left }], ctx) => ctx.answer({ type: "view", text: `all ${left}` }),
  },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`each call takes effect once and reaches its own handler, on ${where}`, () => {
    const types = Object.entries({ stock, refill, shop });
    const agents = Object.fromEntries(types.map(([type]) => [type, { type, ...home }]));
    const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
    assert(grid !== undefined);
    const definitions = withParts(new Map([...builtIns, ...types]), grid);
    const world = new World({ grid: asNew(grid, definitions), definitions, seed: 1n });
    world.start();
    world.runFor(2000);
    const keys = ["a", "b", "c", "d", "e"];
    const askAll = (type: string) => {
      const answers: AnyMessage[] = [];
      for (const key of keys) {
        world.operator.ask("shop", { type, key }, (each) => answers.push(each));
      }
      world.runUntil(() => answers.length === keys.length);
      return answers.map(({ text }) => text);
    };
    assertEquals(askAll("add"), keys.map(() => "has 1"));
    world.runFor(2000);
    assertEquals(askAll("get"), keys.map(() => "all 5"));
  });
}

Deno.test("calls between shards survive the faults of the simulator", async () => {
  const agents = {
    stock: { type: stock, ...homes.shards },
    refill: { type: refill, ...homes["three boxes"] },
    shop: { type: shop, ...homes.shards },
  };
  const { reached } = await simulate({ agents }, { runs: 3 });
  for (const mark of ["handler.shop.onAnswer.refill.start", "handler.shop.onAnswer.stock.get"]) {
    assert(reached[mark], mark);
  }
});

Deno.test("a story shows the answer to a call, and coverage names a call that no run makes", async () => {
  const box = homes["one box"];
  const careless = defineAgent({
    type: "careless",
    calls: { stock },
    protocol: { add: key },
    requests: { add: null },
    on: { add: (_, { key }, ctx) => void ctx.ask("stock", { type: "add", key }) },
    onAnswer: { "stock.add": () => assert(false, "reached") },
  });
  const agents = { stock: { type: stock, ...box } };
  const options = { runs: 2, without: "all", shrink: false } as const;
  const failing = () =>
    simulate({ agents: { ...agents, shop: { type: careless, ...box } } }, options);
  const { message } = await assertRejects(failing, SimulationError);
  assertStringIncludes(message, "answers done => THROWS reached");
  const idle = defineWorkflow({
    type: "idle",
    calls: { stock },
    input: z.null(),
    output: z.null(),
    *run(flow) {
      if (flow.version > 1) yield* flow.ask("stock", { type: "get", key: "a" });
      return null;
    },
  });
  const { advice = [] } = await simulate(
    { agents: { ...agents, idle: { type: idle, ...box } } },
    options,
  );
  assertStringIncludes(advice.join("\n"), "Workflow idle never reached: ask get\n");
});

Deno.test("a story shows the handler of a call to an entity, if a failure blames it", async () => {
  let answers = 0;
  const impure = defineAgent({
    type: "impure",
    calls: { stock },
    protocol: { add: key },
    requests: { add: null },
    durable: z.object({ answers: z.int().default(0) }),
    on: { add: (_, { key }, ctx) => void ctx.ask("stock", { type: "add", key }) },
    onAnswer: { "stock.add": (_, __, ctx) => ctx.update({ answers: ++answers }) },
  });
  const box = homes["one box"];
  const agents = { stock: { type: stock, ...box }, shop: { type: impure, ...box } };
  const failing = () => simulate({ agents }, { runs: 1, without: "all", shrink: false });
  const { message } = await assertRejects(failing, SimulationError);
  assertStringIncludes(message, "depends on something outside its state");
  assertStringIncludes(message, "What happened to shop");
});
