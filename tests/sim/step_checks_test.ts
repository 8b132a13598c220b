// The checks that every service gets: a canary for each, and code that only looks like one.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";

const places = {
  "one box": [{ box: "127.0.0.1:1" }, {}],
  "three boxes, with keys": [{ boxes: ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] }, {
    keyedBy: "key",
  }],
};

function firstFailure([home, keys], { add, get, ...parts }, seeds: number): string | undefined {
  const list = defineAgent({
    type: "list",
    protocol: {
      add: z.object({ key: z.string(), n: z.int() }),
      get: z.object({ key: z.string() }),
      done: z.object({}),
    },
    requests: { add: "done" },
    queries: { get: "done" },
    timers: ["ring"],
    record: z.int(),
    durable: () => ({ all: [] }),
    apply: (durable, n) => void durable.all.push(n),
    on: {
      add(state, { n }, ctx) {
        ctx.append(add?.(state, ctx, n) ?? n);
        ctx.answer({ type: "done" });
      },
      get: (state, _, ctx) => ctx.answer({ type: "done", got: get?.(state) }),
    },
    onTimer: { ring() {} },
    ...keys,
    ...parts,
  });
  const { grid } = parseGrid(JSON.stringify({ it: { type: "list", ...home } }), "");
  const messages = [{ type: "add", n: "{amount}" }, { type: "get" }].map((each) => ({
    message: { ...each, key: "{key}" },
    answers: ["done"],
  }));
  const scenario = gridScenario({
    name: "list",
    grid,
    definitions: withParts(new Map([["list", list], ["vr_client", vrClient]]), grid),
    simulation: simulationSchema.parse({ workload: { type: "mail", to: "it", messages } }),
    invariants: [],
  });
  for (let seed = 1n; seed <= seeds; seed++) {
    const { failure } = runScenario(scenario, seed, { brief: true });
    if (failure !== undefined) return failure;
  }
}

function swallowing(act: () => unknown): void {
  try {
    act();
  } catch {
    // As a handler does that takes each error for bad input.
  }
}

const outside = /of it.* depends on something outside its state/;

/** Each gets an object that stands for the variables of its module. */
const canaries = {
  "a change outside apply": [
    () => ({ add: ({ durable }) => void (durable.seen = true) }),
    /has changed durable.seen in place/,
  ],
  "an apply that counts in its module": [
    (module) => ({ apply: ({ all }) => void all.push(module.count++) }),
    /a replay of its records gives/,
  ],
  "a query that sorts in place": [
    () => ({ get: ({ durable }) => durable.all.sort() }),
    /on.get of it.* is a query, and has changed durable.all/,
  ],
  "a shared initial list": [
    ({ all }) => ({ durable: () => ({ all }) }),
    /has changed durable.all, which is shared/,
  ],
  "a constant that apply puts into the state": [
    ({ all }) => ({
      apply: (durable, n) => void (durable.more ? durable.more.push(n) : durable.more = all),
    }),
    /has changed durable.more, which is shared/,
  ],
  "a counter of the module": [(module) => ({ add: () => module.count++ }), outside],
  "a value that another handler leaves in the module": [
    (module) => ({ add: (_, __, n) => module.count = n, get: () => module.count }),
    outside,
  ],
  "a forbidden call that is caught": [
    () => ({ add: () => swallowing(() => Date.now()) }),
    /ctx.wallNow instead of Date.now/,
  ],
  "the same outside a handler": [
    () => ({ init: () => (swallowing(() => Math.random()), {}) }),
    /instead of Math.random/,
  ],
  "an alarm by the wrong clock": [
    () => ({ add: (_, ctx) => ctx.setAlarm("ring", ctx.now + 1) }),
    /Cannot set alarm ring for [\d.]+, which looks like a duration/,
  ],
};

for (const [where, place] of Object.entries(places)) {
  for (const [what, [partsOf, failure]] of Object.entries(canaries)) {
    Deno.test(`canary: ${what} is noticed on ${where}`, () => {
      assertMatch(firstFailure(place, partsOf({ count: 0, all: [] }), 10) ?? "nothing", failure);
    });
  }

  Deno.test(`a shared constant, a cache, chance and volatile state are no mistakes on ${where}`, () => {
    const [units, squares] = [["kg"], new Map()];
    const parts = {
      durable: () => ({ all: [], units }),
      init: () => ({ reads: 0 }),
      add(state, ctx, n) {
        state.alias = state.durable.all;
        ctx.note("cached", squares.size);
        ctx.setAlarm("ring", ctx.wallNow - 1000);
        if (n === 1 && ctx.key !== undefined) ctx.delete();
        return squares.getOrInsert(n, n * n) + Math.floor(ctx.random() * 10);
      },
      get: (state) => [state.reads++, state.alias?.length ?? 0],
    };
    assertEquals(firstFailure(place, parts, 3), undefined);
  });
}
