// Questions and answers have the same limit of size wherever their agents are.

import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { defineAgent, defineWorkflow } from "ovid";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { valueBytesMax } from "../../core/data/lengths.ts";
import { rig } from "../../sim/rig/rig.ts";
import { makeAsker } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";

const key = z.string();

const talker = defineAgent({
  type: "talker",
  keyedBy: "key",
  protocol: {
    go: z.object({ key, out: z.int(), back: z.int() }),
    fill: z.object({ key, text: z.string(), back: z.int() }),
    filled: z.object({ text: z.string() }),
    said: z.object({ what: z.string() }),
  },
  durable: z.object({}),
  routes: ["ann"],
  strict: false,
  requests: { fill: "filled" },
  asks: { fill: "filled" },
  on: {
    go(_, { key, out, back }, ctx) {
      try {
        const question = { type: "fill", key, text: "x".repeat(out), back };
        ctx.ask("second", question, { durable: true, timeoutMs: Infinity });
      } catch (error) {
        ctx.send("ann", { type: "said", what: error.message });
      }
    },
    fill: (_, { back }, ctx) => ctx.answer({ type: "filled", text: "x".repeat(back) }),
  },
  onAnswer: {
    fill: (_, [{ text }], ctx) => ctx.send("ann", { type: "said", what: `got ${text.length}` }),
  },
});

/** A world in which `first` asks `second`. The result takes the lengths of the two texts. */
function worldAt(place: object) {
  const entry = { type: "talker", routes: { ann: ["ann"] }, ...place };
  const agents = { first: entry, second: entry, ann: { type: "asker", box: "127.0.0.1:4" } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "");
  assert(grid !== undefined);
  const types = [talker, vrClient, makeAsker("asker", ["go"], ["said"])];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const world = new World({ grid: asNew(grid, definitions), definitions, seed: 1n });
  world.start();
  world.runFor(500);
  return (out: number, back: number) => {
    const { length } = world.printed("ann");
    world.line("ann", `first go ${JSON.stringify({ key: "k", out, back })}`);
    world.runUntil(() => world.printed("ann").length > length, { withinMs: 20_000 });
    return world.printed("ann")[length];
  };
}

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

const places = {
  shards: { boxes, shard: { by: "key", into: 2 } },
  "agents of one box": { box: boxes[0] },
};

for (const [who, place] of Object.entries(places)) {
  Deno.test(`${who} exchange values up to the limit, and a larger one fails its step`, () => {
    const exchange = worldAt(place);
    const most = valueBytesMax - 64;
    assertStringIncludes(exchange(most, most), `got ${most}`);
    assertStringIncludes(exchange(valueBytesMax, 0), "Cannot ask fill, which is too large");
    const fault = 'Agent "second" faulted: Cannot answer by filled: the answer is too large';
    assertThrows(() => exchange(0, valueBytesMax), Error, fault);
  });
}

const activities = { send: { input: z.string(), output: z.null() } };

Deno.test("an activity's input above the limit fails its step", () => {
  const start = (length: number) =>
    rig(defineAgent({
      type: "sender",
      protocol: {},
      activities,
      start: (_, ctx) => void ctx.run("send", "x".repeat(length)),
      on: {},
    }));
  // The quotes count too.
  start(valueBytesMax - 2);
  assertThrows(() => start(valueBytesMax - 1), Error, "Cannot run send, whose input is too large");
});

Deno.test("a run is stuck at an activity whose input is above the limit", () => {
  const agent = rig(defineWorkflow({
    type: "sender",
    input: z.null(),
    output: z.null(),
    activities,
    *run(flow) {
      return yield* flow.run("send", "x".repeat(valueBytesMax));
    },
  }));
  const { answer } = agent.request("ann", { type: "start", key: "k", input: null });
  assertEquals(answer?.status, "stuck");
  assertStringIncludes(String(answer?.error), "whose input is too large");
});
