import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../definitions/define.ts";
import { parseGrid } from "../parse.ts";
import { planChange } from "./plan.ts";

const [a, b, c, d] = [1, 2, 3, 4].map((port) => `127.0.0.1:${port}`);
const parts = { protocol: {}, record: z.int(), durable: () => ({}), apply() {}, on: {} };
const call = { input: z.null(), output: z.null() };
const activities = { pay: { ...call, perSecond: 25 }, mail: call };
const types = new Map([
  ["./keyed.ts", defineAgent({ ...parts, type: "keyed", keyedBy: "key" })],
  ["./paced.ts", defineAgent({ ...parts, type: "paced", keyedBy: "key", activities })],
  ["./whole.ts", defineAgent({ ...parts, type: "whole" })],
]);

function plan(type, ...places) {
  const [from, to] = places.map((place) =>
    parseGrid(JSON.stringify({ agents: { n: { type, ...place } } }), "grid.json")
  );
  return planChange(from, to, types);
}

const shards = (into, boxes = [a, b, c], by = "key") => ({ boxes, shard: { by, into } });

Deno.test("a keyed agent goes between any numbers of shards, and each new shard has its tasks", () => {
  const places = [{ box: a }, { boxes: [a, b, c] }, shards(1), shards(2), shards(4, [b, c, d])];
  for (const from of places) {
    for (const to of places.filter((to) => to.shard?.into !== from.shard?.into)) {
      const { refusals, stages } = plan("./keyed.ts", from, to);
      assertEquals(refusals, []);
      const opened = stages.flatMap(({ tasks }) => tasks).filter((task) => task.startsWith("open"));
      assertEquals(opened.length, to.shard?.into ?? 1);
    }
  }
});

Deno.test("the plan names the shards on both sides", () => {
  assertEquals(plan("./keyed.ts", shards(1), shards(4)).words, [
    `move n with its data from 1 shard on ${a}, ${b}, ${c} to 4 shards on ${a}, ${b}, ${c}`,
  ]);
});

Deno.test("the plan says how the number of shards changes the total of a perSecond", () => {
  assertEquals(plan("./paced.ts", { box: a }, shards(4)).words.slice(-1), [
    "change the total rate of activity pay of n from 25 to 100 a second, since each shard has the whole perSecond",
  ]);
  assert(!plan("./paced.ts", shards(2), shards(2, [b, c, d])).words.join().includes("rate"));
});

Deno.test("shards that are not by the agent's key are refused, with the way to do it offline", () => {
  const cases = [
    ["./whole.ts", shards(2), shards(4), "has no keyedBy"],
    ["./whole.ts", { box: a }, shards(2), 'from no shards to 2 shards by "key"'],
    ["./whole.ts", shards(2), shards(2, [a, b, c], "other"), "has no keyedBy"],
    ["./keyed.ts", shards(2), shards(2, [a, b, c], "other"), 'is keyed by "key"'],
  ];
  for (const [type, from, to, why] of cases) {
    const { refusals: [refusal], stages } = plan(type, from, to);
    assertStringIncludes(refusal.found, why);
    assert(refusal.advice.includes("under a new name") && stages.length === 0);
  }
});
