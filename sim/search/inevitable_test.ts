import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { findInevitable } from "./inevitable.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { runScenario } from "./run.ts";
import { defineScenario } from "./scenario.ts";
import { slow } from "../../tests/rigs/slow.ts";

const listener = defineAgent({
  type: "listener",
  doc: "Prints what it hears.",
  protocol: { sealed: z.object({}), shown: z.object({}) },
  devices: ["terminal"],
  routes: ["other"],
  on: {
    sealed: (_state, _message, ctx) => ctx.output("terminal", { type: "print", text: "sealed" }),
    shown: (_state, _message, ctx) => ctx.output("terminal", { type: "print", text: "shown" }),
  },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type === "line") {
        ctx.send("other", { type: event.text === "1" ? "sealed" : "shown" });
      }
    },
  },
});

/** Chance decides at 50 ms whether it fails, and the failure shows at 90 ms. */
const scenario = defineScenario({
  name: "sealed",
  doc: "Fails if a coin says so.",
  sizes: {},
  grid: () =>
    plainGrid({
      a: { type: "listener", box: "a", routes: { other: ["b"] } },
      b: { type: "listener", box: "b", routes: { other: ["a"] } },
    }),
  definitions: [listener],
  play({ world, random, violated }) {
    let isSealed = false;
    for (let ms = 10; ms < 100; ms += 10) {
      world.at(ms, () => {
        if (ms === 50) isSealed = random() < 0.5;
        world.line("a", ms === 50 ? "1" : "2");
        if (ms === 90 && isSealed) violated("It was sealed");
      });
    }
    return { committed: () => 1, done: () => world.now > 100 };
  },
});

slow.test("findInevitable() finds the moment at which chance has decided", async () => {
  const changes = { without: faultNames };
  const seeds = Array.from({ length: 20 }, (_, index) => BigInt(index));
  const failing = seeds.filter((seed) =>
    runScenario(scenario, seed, { changes }).verdict !== "fine"
  );
  assert(failing.length > 3);
  for (const seed of failing.slice(0, 3)) {
    const moments: number[] = [];
    runScenario(scenario, seed, {
      changes,
      observer: ({ atUs }) => void (moments.at(-1) === atUs || moments.push(atUs)),
    });
    const { atUs, spared, odds } = await findInevitable(scenario, seed, changes, moments);
    assertEquals([atUs, spared?.atUs], [50_000, 50_000]);
    // The coin falls on this side in some of twelve futures. Once it has fallen, nothing changes
    // the outcome.
    for (const { atUs, share } of odds) assertEquals(share === 1, atUs > 50_000, `${atUs}`);
    assertEquals([odds[0]?.atUs, odds.at(-1)?.atUs], [moments[0], moments.at(-1)]);
    assert(spared !== undefined);
    const { verdict } = runScenario(scenario, seed, { changes: { ...changes, fork: spared } });
    assertEquals(verdict, "fine");
  }
});
