// An executor that has missed a whole term must notice that without any message, or the alarms of that term never fire.

import { assert, assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { makeAsker } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";

const clock = defineAgent({
  type: "clock",
  protocol: { set: z.object({}), said: z.object({ what: z.string() }) },
  routes: ["ann"],
  timers: ["ring"],
  record: z.null(),
  durable: () => ({}),
  apply() {},
  on: {
    set(_state, _, ctx) {
      ctx.setAlarm("ring", ctx.wallNow + 5000);
      ctx.send("ann", { type: "said", what: "set" });
    },
  },
  onTimer: { ring: (_state, ctx) => ctx.send("ann", { type: "said", what: "ring" }) },
});

Deno.test("an alarm fires though the box of an earlier term leads again", () => {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as const;
  const agents = {
    clock: { type: "clock", boxes, routes: { ann: ["ann"] } },
    ann: { type: "asker", box: "127.0.0.1:4" },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "");
  assert(grid !== undefined);
  const types: AgentDefinition[] = [clock, vrClient, makeAsker("asker", ["set", "lead"], ["said"])];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: 1n,
  });
  const terms = () =>
    [1, 2, 3].map((at) => world.stateOf(`clock/${at}`)).map((executor) =>
      executor?.phase.status === "acting" ? executor.term : undefined
    );
  world.start();
  world.runFor(500);
  for (const other of world.grid.boxes.slice(1)) world.cut(boxes[0], other);
  world.runFor(1000);
  world.line("ann", "clock set {}");
  world.runFor(1000);
  assertEquals(terms(), [1, 2, undefined]);
  world.heal();
  world.runFor(500);
  world.line("ann", "clock/r1of3 lead {}");
  world.crash(boxes[1]);
  world.runFor(10_000);
  assertEquals(world.printed("ann"), ['said {"what":"set"}', 'said {"what":"ring"}']);
});
