// Each store makes its own projections of ended runs, wherever the runs have come from.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { World } from "../../sim/world/world.ts";
import { a, b, c, counterOn, d, scenarioOf } from "../rigs/change.ts";
import { shards } from "./shards_trials.ts";

const flow = defineWorkflow({
  type: "flow",
  input: z.null(),
  output: z.int(),
  signals: { page: z.object({ text: z.string() }) },
  *run(flow) {
    return (yield* flow.signal("page")).text.length;
  },
});

const keys = ["a", "b", "c", "d", "e", "f"];
const text = "x".repeat(10_000);

function fill(world: World): void {
  for (const key of keys) {
    world.operator.ask("flow", { type: "start", key, input: null }, () => {
      world.operator.ask("flow", { type: "page", key, text }, () => {});
    });
  }
}

function conclude(world: World): void {
  const stores = world.grid.agents.keys().flatMap((id) => world.hostOf(id)?.stored.keys() ?? [])
    .filter(({ entities }) => entities.code.definition.type === "flow");
  const caches = [...new Set(stores)].map(({ entities }) => entities);
  // This encodes each run, and empties the cache.
  for (const cache of caches) cache.recode(cache.code);
  const loaded = () => caches.reduce((sum, { readLength }) => sum + readLength, 0);
  const list = () => world.operator.list("flow", { ask: { type: "status" } }).entities;
  // The first list finishes the sweep of the index.
  list();
  for (const cache of caches) cache.recode(cache.code);
  const before = loaded();
  assertEquals(
    list().map(({ key, answer }) => [key, answer.output]),
    keys.map((key) => [key, text.length]),
  );
  assert(before > 0, "the stores were found");
  assertEquals(loaded() - before, 0);
}

const changes = {
  "a move to three boxes": [{ box: d }, { boxes: [a, b, c] }],
  "a change from 2 shards to 3": [shards(2)("key"), shards(3)("key")],
  "a change from 3 shards to one box": [shards(3)("key"), { box: a }],
};

for (const [change, places] of Object.entries(changes)) {
  Deno.test(`a list of statuses loads no history after ${change}`, () => {
    const grids = places.map((place) => ({
      counter: counterOn({ box: a }),
      flow: { type: "./flow.ts", ...place },
    }));
    let isChecked = false;
    const scenario = scenarioOf({
      grids,
      types: { "./flow.ts": flow },
      conclude: (world) => (conclude(world), isChecked = true),
    });
    const { failure } = runScenario(scenario, 1n, {
      changes: { without: faultNames },
      world: (world) => world.at(1, () => fill(world)),
    });
    assertEquals([failure, isChecked], [undefined, true]);
  });
}
