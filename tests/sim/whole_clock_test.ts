// A box gives its agents `Date.now()`, so they may store the time of day as an integer. All simulators must allow that.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { rig } from "../../sim/rig/rig.ts";
import { failureOf, runsOf } from "./service_grid.ts";

const note = defineAgent({
  type: "note",
  protocol: { go: z.object({ key: z.string() }), ok: z.object({}) },
  requests: { go: "ok" },
  timers: ["touch"],
  durable: z.object({ updatedAt: z.int().default(0) }),
  on: {
    go(_state, _, ctx) {
      ctx.update({ updatedAt: ctx.wallNow });
      ctx.setAlarm("touch", ctx.wallNow + 10.5);
      ctx.answer({ type: "ok" });
    },
  },
  onTimer: { touch: (_, ctx) => ctx.update({ updatedAt: ctx.wallNow }) },
});

const invariant = defineInvariant({
  doc: "The time of day is a whole number.",
  always: ({ wallNow }) => assertEquals(wallNow % 1, 0),
});

for (const isReplicated of [false, true]) {
  Deno.test(`the time of day is a whole number ${isReplicated ? "on three boxes" : "on one box"}`, () => {
    assertEquals(failureOf(runsOf({ agents: [note], invariant, isReplicated }, 1)), "");
  });
}

Deno.test("the time of day is a whole number in a rig", () => {
  const agent = rig(note, { wallNow: 1000, peers: ["ann"] });
  agent.advance(0.25);
  agent.request("ann", { type: "go", key: "a" });
  assertEquals(agent.state.durable, { updatedAt: 1000 });
  agent.advance(20);
  assertEquals(agent.state.durable, { updatedAt: 1011 });
});
