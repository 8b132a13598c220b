// An agent moves from one box to three, and takes its data along, while boxes crash. Nothing that it has ever answered is
// lost, and it answers only once it has its data.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { type AgentDefinition, defineAgent } from "ovid";
import { z } from "zod";
import { dummy } from "../../agents/course/goovid/dummy.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { consensusNames } from "../../core/config/form.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { formatRequest, makeAsker, parseMessage } from "../../sim/workload/asker.ts";
import { quorumIn } from "../../sim/workload/replicated.ts";
import { World } from "../../sim/world/world.ts";

/** Keeps texts, so many that no message can carry all of them. */
const notes = defineAgent({
  type: "notes",
  protocol: { add: z.object({ text: z.string() }), total: z.object({ total: z.int() }) },
  record: z.object({ text: z.string() }),
  durable: () => ({ texts: [] as string[] }),
  apply: ({ texts }, { text }) => void texts.push(text),
  on: {
    add(state, { text }, ctx) {
      ctx.append({ text });
      ctx.reply({ type: "total", total: state.durable.texts.length });
    },
  },
});

const asker = makeAsker("asker", ["add"], ["total"]);
const homes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const [home = ""] = homes;
const others = ["127.0.0.1:5", "127.0.0.1:6"];

/** A grid with the notes, and ann, who adds to them. */
function gridWith(place: object) {
  const dummies = [...homes, ...others].map((box, at) => [`dummy${at}`, { type: "dummy", box }]);
  const agents = {
    notes: { type: "./notes.ts", ...place },
    ann: { type: "asker", box: "127.0.0.1:4" },
    ...Object.fromEntries(dummies),
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  return grid;
}

/** Boxes that start with one grid, and later with another. `add` adds a text, and expects their number. */
function moving(places: readonly [before: object, after: object], seed: bigint) {
  const [before, after] = places.map(gridWith);
  assert(before !== undefined && after !== undefined);
  const own = new Map<string, AgentDefinition>([
    ["./notes.ts", notes],
    ["asker", asker],
    ["dummy", dummy],
    ["vr_client", vrClient],
  ]);
  const definitions = new Map([...withParts(own, before), ...withParts(own, after)]);
  const grid = asNew(before, definitions);
  // A group that grows is not new.
  const laterGrid = "founders" in places[1] ? after : asNew(after, definitions);
  const world = new World({ grid, laterGrid, definitions, seed });
  let added = 0;
  const add = () => {
    const message = { type: "add", text: `"${"x".repeat(30_000)}"` };
    world.line("ann", formatRequest("notes", message));
    added++;
    const what = `total ${added} of seed ${seed}`;
    world.runUntil(() => world.printed("ann").length === added, { withinMs: 5000, what });
    assertEquals(parseMessage(world.printed("ann").at(-1) ?? "").total, added, what);
  };
  const restart = () => {
    for (const box of world.grid.boxes) world.crash(box);
    for (const box of world.grid.boxes) world.start(box);
  };
  world.start();
  return { world, add, restart };
}

for (const consensus of consensusNames) {
  Deno.test(`an agent takes its data along from one box to three, by ${consensus}, while boxes crash`, () => {
    for (let seed = 1n; seed <= 15n; seed++) {
      const random = seededRandom(seed);
      const places = [{ box: home }, { box: home, boxes: homes, consensus }] as const;
      const { world, add, restart } = moving(places, seed);
      for (let count = 0; count < 10; count++) add();
      restart();
      for (let crash = 0; crash < 4; crash++) {
        const box = homes[randomInteger(random, 0, 2)] ?? "";
        world.runFor(randomInteger(random, 0, 120));
        world.crash(box);
        world.runFor(randomInteger(random, 0, 400));
        world.start(box);
      }
      add();
    }
  });
}

Deno.test("an agent that has new data on three boxes does not run if it is to take old ones along", () => {
  const { world, add, restart } = moving([{ boxes: homes }, { box: home, boxes: homes }], 1n);
  add();
  restart();
  assertThrows(() => world.runFor(5000), Error, 'has other data on its "boxes" than on its "box"');
});

for (const consensus of consensusNames) {
  Deno.test(`an agent on three boxes gets two more, by ${consensus}, while boxes crash`, () => {
    for (let seed = 1n; seed <= 15n; seed++) {
      const five = { boxes: [...homes, ...others], founders: 3, consensus };
      const { world, add } = moving([{ boxes: homes, consensus }, five], seed);
      add();
      // Each box has the later grid file when it starts again.
      for (const box of five.boxes) {
        world.crash(box);
        world.runFor(1000);
        add();
        world.start(box);
        add();
      }
      // The new boxes have all data by now, so two of the three old ones may be lost.
      world.runFor(3000);
      for (const box of homes) if (box !== homes[Number(seed) % 3]) world.crash(box);
      world.runFor(1000);
      add();
    }
  });
}

Deno.test("an agent that gets two more boxes survives the loss of any box while some have the old grid file", () => {
  const five = { boxes: [...homes, ...others], founders: 3 };
  const { world, add } = moving([{ boxes: homes }, five], 1n);
  add();
  // A box with the old grid file refuses to link to a new one.
  for (const old of homes) for (const box of others) world.cut(old, box);
  for (const box of five.boxes) world.crash(box);
  for (const box of five.boxes) world.start(box);
  for (const box of others) world.heal(home, box);
  world.runFor(3000);
  world.crash(home);
  world.runFor(1000);
  add();
});

Deno.test("a simulation needs all boxes of an agent that has got more, and else a majority", () => {
  const boxes = [...homes, ...others];
  assertEquals(quorumIn(gridWith({ boxes }))?.size, 3);
  assertEquals(quorumIn(gridWith({ boxes, founders: 3 }))?.size, 5);
});
