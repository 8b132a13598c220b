import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { World } from "../world/world.ts";
import { drawWeather } from "./schedule.ts";
import { Stragglers } from "./stragglers.ts";

/** Tells b what is typed, or notes an election. */
const teller = defineAgent({
  type: "teller",
  doc: "Passes on lines.",
  protocol: { word: z.object({ text: z.string() }) },
  devices: ["terminal"],
  on: { word: (_state, { text }, ctx) => ctx.output("terminal", { type: "print", text }) },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type !== "line") return;
      if (event.text === "elect") ctx.note("elected");
      else ctx.sendTo(agentId("b"), { type: "word", text: event.text });
    },
  },
});

function holding(text: string) {
  const grid = plainGrid({ a: { type: "teller", box: "a" }, b: { type: "teller", box: "b" } });
  const world = new World({ grid, definitions: [teller], seed: 1n });
  const groups = { replicas: [["a", "b"]], boxes: ["a", "b"], elected: ["elected"] };
  const stragglers = new Stragglers(world, groups, () => {}, undefined);
  const type = (...lines: string[]) => {
    for (const line of lines) world.line("a", line);
    world.runFor(10);
  };
  world.start();
  const stall = { kind: "straggler", box: "a", way: "out", percent: 100 } as const;
  stragglers.begin(stall);
  type(text);
  stragglers.end(stall);
  return { world, stragglers, type };
}

Deno.test("a straggler outlives its sender, and arrives elections later, ahead of its like", () => {
  const { world, type } = holding("old");
  world.restart("a");
  type("early", "elect", "elect", "elect");
  assertEquals(world.printed("b"), ["early"]);
  type("new");
  assertEquals(world.printed("b"), ["early", "old", "new"]);
});

Deno.test("stragglers arrive when the faults end", () => {
  const { world, stragglers, type } = holding("old");
  stragglers.heal();
  type();
  assertEquals(world.printed("b"), ["old"]);
});

Deno.test("a scenario that needs its mail in order has no stragglers", () => {
  const has = (spares: "reorder"[]) =>
    Array.from({ length: 40 }, (_, seed) => drawWeather(BigInt(seed), { spares }).faults)
      .some((faults) => faults.includes("straggler"));
  assertEquals([has([]), has(["reorder"])], [true, false]);
});
