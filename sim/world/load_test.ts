import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import type { Load } from "./load.ts";
import { plainGrid } from "./plain_grid.ts";
import { World } from "./world.ts";

const teller = defineAgent({
  type: "teller",
  doc: "Tells b what is typed.",
  protocol: { word: z.object({ text: z.string() }) },
  devices: ["terminal"],
  on: { word: (_state, { text }, ctx) => ctx.output("terminal", { type: "print", text }) },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type === "line") ctx.sendTo(agentId("b"), { type: "word", text: event.text });
    },
  },
});

/** In which millisecond b prints each of four words that are sent at once. */
function arrivals(load: Partial<Load>): number[] {
  const grid = plainGrid({ a: { type: "teller", box: "a" }, b: { type: "teller", box: "b" } });
  const network = { latency: { minUs: 100, maxUs: 100 } };
  const world = new World({ grid, definitions: [teller], seed: 1n, network });
  const free: Load = {
    stepUs: () => 0,
    transmitUs: () => 0,
    queueUsMax: Infinity,
    scale: (grid) => grid,
  };
  world.burden({ ...free, ...load });
  const times: number[] = [];
  world.observe(({ kind }) => void (kind === "output" && times.push(Math.floor(world.now))));
  world.start();
  for (const word of "1234") world.line("a", word);
  world.runFor(100);
  assert("1234".startsWith(world.printed("b").join("")));
  return times;
}

Deno.test("under load, a box is busy for as long as each step costs", () => {
  assertEquals(arrivals({}), [0, 0, 0, 0]);
  assertEquals(arrivals({ stepUs: (_box, taken) => taken ? 5000 : 0 }), [0, 5, 10, 15]);
});

Deno.test("under load, a link carries one message after the other, and a full one drops the newest", () => {
  assertEquals(arrivals({ transmitUs: () => 10_000 }), [10, 20, 30, 40]);
  assertEquals(arrivals({ transmitUs: () => 10_000, queueUsMax: 30_000 }), [10, 20, 30]);
});
