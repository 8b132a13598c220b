import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { agentId } from "../../../core/id.ts";
import { enableBatches } from "../../grid/operated.ts";
import { plainGrid } from "../plain_grid.ts";
import { World } from "../world.ts";
import { withSystem } from "../../../core/contract/own_parts.ts";

/**
 * The order of handlers on a box whose agent `a` passes each typed line on to `relay` and to `b`.
 */
function orderOf(takesBatches: boolean, act: (world: World) => void): string[] {
  const order: string[] = [];
  const agent = defineAgent({
    type: "plain",
    protocol: { pass: z.object({ text: z.string() }) },
    devices: ["terminal"],
    timers: ["due"],
    durable: z.object({ text: z.string().default("") }),
    on: { pass: (_, { text }, ctx) => void order.push(`${ctx.self} ${text}`) },
    onTimer: { due: () => void order.push("timer") },
    onDevice: {
      terminal(_, { text }, ctx) {
        if (text === "arm") return ctx.setTimer("due", 5);
        order.push(`a ${text}`);
        if (text === "slow" && takesBatches) world.inboxOf("b1").spendBudget();
        if (text === "write") {
          ctx.update({ text });
          ctx.sendTo(agentId("relay"), { type: "pass", text });
        }
        ctx.sendTo(agentId("b"), { type: "pass", text });
      },
    },
  });
  const definitions = [agent, {
    ...agent,
    type: "relay",
    ...withSystem(agent, { isRelay: true, skipsTurns: true }),
  }];
  const plain = { type: "plain", box: "b1" };
  const grid = plainGrid({ a: plain, b: plain, relay: { ...plain, type: "relay" } });
  const world = new World({ grid, definitions, seed: 1n });
  if (takesBatches) enableBatches(world, [["a", definitions[0]], ["b", definitions[0]]]);
  world.start();
  world.runFor(100);
  act(world);
  world.runFor(100);
  return order;
}

function typeInPause(world: World, ...lines: string[]): void {
  world.pause("b1");
  for (const line of lines) world.line("a", line);
  world.runFor(10);
  world.resume("b1");
}

Deno.test("BoxInbox: a batch goes ahead of the local mail that it causes", () => {
  const act = (world: World) => typeInPause(world, "1", "2");
  assertEquals(orderOf(false, act), ["a 1", "b 1", "a 2", "b 2"]);
  assertEquals(orderOf(true, act), ["a 1", "a 2", "b 1", "b 2"]);
});

Deno.test("BoxInbox: a budget that ends within a batch lets a timer in", () => {
  const act = (world: World) => typeInPause(world, "arm", "slow", "2");
  assertEquals(orderOf(false, act), ["a slow", "b slow", "a 2", "b 2", "timer"]);
  assertEquals(orderOf(true, act), ["a slow", "timer", "b slow", "a 2", "b 2"]);
});

Deno.test("BoxInbox: a crash loses the local mail that waits for the budget", () => {
  const act = (world: World) => {
    world.line("a", "slow");
    world.runFor(10);
    world.restart("b1");
  };
  assertEquals(orderOf(false, act), ["a slow", "b slow"]);
  assertEquals(orderOf(true, act), ["a slow"]);
});

Deno.test("BoxInbox: local mail overtakes that for a relay, which waits for the sync", () => {
  const act = (world: World) => world.line("a", "write");
  assertEquals(orderOf(false, act), ["a write", "relay write", "b write"]);
  assertEquals(orderOf(true, act), ["a write", "b write", "relay write"]);
});
