// `always` sees the state after each handler, and its memory is not misled by steps that are undone.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { failureOf, runsOf } from "./service_grid.ts";
import { verySlow } from "../rigs/slow.ts";

/** Each request adds 2, by two handlers in one step of the host. */
function counterWith(flaw?: "isNotStored") {
  return defineAgent({
    type: "counter",
    keyedBy: "key",
    protocol: {
      go: z.object({ key: z.string() }),
      more: z.object({ key: z.string() }),
      ok: z.object({}),
    },
    strict: false,
    requests: { go: "ok" },
    init: () => ({ count: 0 }),
    record: z.object({ count: z.int() }),
    durable: () => ({ count: 0 }),
    apply: (durable, { count }) => void (durable.count = count),
    on: {
      go(state, { key }, ctx) {
        ctx.append({ count: (flaw ? state : state.durable).count + 1 });
        ctx.sendTo(ctx.self, { type: "more", key });
        ctx.answer({ type: "ok" });
      },
      more: (state, _, ctx) => ctx.append({ count: state.count = state.durable.count + 1 }),
    },
  });
}

const counter = counterWith();

const byOne = defineInvariant({
  doc: "A count stays, or goes up by one.",
  memory: () => new Map<string, number>(),
  always(view, counts) {
    for (const [key, { count }] of view.entities(counter)) {
      const before = counts.get(key) ?? 0;
      if (count !== before && count !== before + 1) throw new Error(`${count} follows ${before}`);
      counts.set(key, count);
    }
  },
});

for (const isReplicated of [false, true]) {
  const where = isReplicated ? "on three boxes" : "on one box";
  const test = isReplicated ? verySlow.test : Deno.test;

  test(`an invariant sees each step, and forgets those that are undone, ${where}`, () => {
    let memories = 0;
    const invariant = { ...byOne, memory: () => (memories++, new Map()) };
    const runs = [...runsOf({ agents: [counter], invariant, isReplicated }, 15)];
    assertEquals(failureOf(runs), "");
    assert(memories > runs.length, "some step was undone");
  });

  Deno.test(`an invariant remembers the steps that a crash has kept, ${where}`, () => {
    const agents = [counterWith("isNotStored")];
    assertMatch(failureOf(runsOf({ agents, invariant: byOne, isReplicated }, 30)), /1 follows/);
  });

  Deno.test(`a state between two handlers of one step breaks an invariant, ${where}`, () => {
    const invariant = defineInvariant({
      doc: "Counts are even.",
      always(view) {
        if (view.entities(counter).values().every(({ count }) => count % 2 === 0)) return;
        throw new Error(`odd, and synced is ${view.of(counter)[0]?.synced}`);
      },
    });
    const failure = failureOf(runsOf({ agents: [counter], invariant, isReplicated }, 1));
    assertMatch(failure, /^Invariant it is broken: odd, and synced is false/);
  });
}
