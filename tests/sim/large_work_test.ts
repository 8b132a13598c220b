// With `boxes`, an operation holds only so many records. Pending work that exceeds that must not stop its agent.

import { assert, assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { stepRecordsLengthMax } from "../../core/host/handlers/effects.ts";
import { makeAsker } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { verySlow } from "../rigs/slow.ts";

const writer = defineAgent({
  type: "writer",
  protocol: { set: z.object({ lengths: z.array(z.int()) }), said: z.object({ length: z.int() }) },
  routes: ["ann"],
  timers: ["write"],
  record: z.string(),
  durable: () => ({ length: 0 }),
  apply: (durable, text) => void (durable.length += text.length),
  on: {
    set: (_state, { lengths }, ctx) =>
      lengths.forEach((length) => ctx.setAlarm("write", ctx.wallNow + 100, `${length}`)),
  },
  onTimer: {
    write({ durable }, ctx, length) {
      ctx.append("x".repeat(Number(length)));
      ctx.send("ann", { type: "said", length: durable.length });
    },
  },
});

function run(lengths: number[]) {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const agents = {
    writer: { type: "writer", boxes, routes: { ann: ["ann"] } },
    ann: { type: "asker", box: "127.0.0.1:4" },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "");
  assert(grid !== undefined);
  const types: AgentDefinition[] = [writer, vrClient, makeAsker("asker", ["set"], ["said"])];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const world = new World({
    grid: asNew(grid, definitions),
    definitions,
    seed: 1n,
    allowFaults: true,
  });
  world.start();
  world.runFor(500);
  world.line("ann", `writer set ${JSON.stringify({ lengths })}`);
  world.runFor(20_000);
  return { said: world.printed("ann"), faults: world.failures.map(({ fault }) => fault.then) };
}

Deno.test("alarms that are due together may append more than one operation holds", () => {
  const { said, faults } = run([100_000, 100_001, 100_002, 100_003, 100_004]);
  assertEquals([said.length, said.at(-1), faults], [5, 'said {"length":500010}', []]);
});

verySlow.test("an alarm that appends too much waits longer each time, and the others fire", () => {
  const { said, faults } = run([1, stepRecordsLengthMax, 70]);
  assertEquals([said, faults], [
    ['said {"length":1}', 'said {"length":71}'],
    Array(5).fill("rebuild"),
  ]);
});
