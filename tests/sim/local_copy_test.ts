// A replica that takes its final name copies the store of another replica, which may be on the same box.

import { assertEquals, assertGreater } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { runScenario } from "../../sim/search/run.ts";
import { a, b, scenarioOf } from "../rigs/change.ts";

const large = defineAgent({
  type: "large",
  keyedBy: "key",
  protocol: { fill: z.object({ key: z.string() }), ok: z.object({}) },
  requests: { fill: "ok" },
  record: z.int(),
  durable: () => ({ text: "" }),
  apply: (durable, length) => void (durable.text = "x".repeat(length)),
  on: {
    fill(_state, _, ctx) {
      ctx.append(100_000);
      ctx.answer({ type: "ok" });
    },
  },
});

Deno.test("a copy within one box takes a step for each part, so that the box stays responsive", () => {
  const messages = [{ message: { type: "fill", key: "{key}" }, answers: ["ok"] }];
  const sizes = { keys: [6, 6], clients: [2, 2], requests: [40, 40] };
  const scenario = scenarioOf({
    grids: [a, b].map((box) => ({ it: { type: "./large.ts", boxes: [box] } })),
    types: { "./large.ts": large },
    simulation: { workload: { type: "mail", to: "it", messages, ...sizes } },
  });
  const notedAt = {};
  const play = (stage) => {
    stage.world.observe(({ kind, note }) => {
      if (kind === "note" && note.agent === "it/r1of1") notedAt[note.event] = stage.world.now;
    });
    return scenario.play(stage);
  };
  const changes = { without: faultNames, steps: [], sizes: { applyAt: 50, applyKilled: 0 } };
  assertEquals(runScenario({ ...scenario, play }, 1n, { changes }).verdict, "fine");
  assertGreater(notedAt["store.copied"] - notedAt["store.copying"], 5);
});
