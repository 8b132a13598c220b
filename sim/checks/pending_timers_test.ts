import { assertEquals } from "@std/assert";
import { defineAgent } from "../../core/definitions/define.ts";
import { stateLines } from "../report/state_lines.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { World } from "../world/world.ts";
import { InvariantWatch } from "./invariant.ts";

const waiter = defineAgent({
  type: "waiter",
  doc: "Sets a timer for each line.",
  protocol: {},
  devices: ["terminal"],
  timers: ["retry"],
  init: () => ({ lines: 0 }),
  on: {},
  onTimer: { retry() {} },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "line") ctx.setTimer("retry", 3000 * ++state.lines, event.text);
    },
  },
});

function statesIn(world: World) {
  return new InvariantWatch(world, [], ({ text }) => {
    throw new Error(text);
  }).states("");
}

Deno.test("a failure's states have the timers that are pending, each with its own agent", () => {
  const grid = plainGrid({ a: { type: "waiter", box: "b1" }, b: { type: "waiter", box: "b1" } });
  const world = new World({ grid, definitions: [waiter], seed: 1n });
  world.start();
  for (const key of ["x", "y", "z"]) world.line("a", key);
  world.runFor(3500);
  const states = statesIn(world);
  assertEquals(states, {
    a: { lines: 3, "ovid.timers": ["retry y in 2.5 s", "retry z in 5.5 s"] },
    b: { lines: 0 },
  });
  assertEquals(stateLines(Object.entries(states)), [
    '    a  {"lines":3}',
    "       timers: retry y in 2.5 s, retry z in 5.5 s",
    '    b  {"lines":0}',
  ]);
});
