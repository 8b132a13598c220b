// Pages and counts, while a write waits for slow disks.

import { assertEquals } from "@std/assert";
import { asNew } from "../../agents/new_group.ts";
import { runScenario } from "../../sim/search/run.ts";
import { World } from "../../sim/world/world.ts";
import { cardGrid, cardScenario } from "./list_trials.ts";
import { places } from "./register_trials.ts";

const syncMs = 60;

for (const [name, place] of Object.entries(places)) {
  Deno.test(`${name}: a page or a count waits only for a write that can change it`, () => {
    const { grid, definitions } = cardGrid({
      ...place,
      ..."boxes" in place && { electionTimeoutMs: 1000 },
    });
    const world = new World({ grid: asNew(grid, definitions), definitions, seed: 1n });
    /** Gives each question much less time than a slow sync takes, and says which have answers. */
    function answered(...questions): boolean[] {
      const answers = questions.map(() => false);
      for (const [at, question] of questions.entries()) {
        world.operator.ask("card", question, () => answers[at] = true);
      }
      world.runFor(syncMs / 3);
      return answers;
    }
    const put = (key: string, color: string) => (
      { type: "put", key, value: "", color, rank: 1, tags: [], text: "" }
    );
    const reads = (color: string) =>
      ["ovid.list", "ovid.count"].map((type) => ({ type, where: { color } }));
    // The operator keeps to one box, as a client does.
    world.operator.boxes = grid.boxes.slice(-1);
    world.start();
    world.runFor(3000);
    answered(put("a", "red"), put("b", "green"));
    world.runFor(1000);
    answered(...reads("red"));
    world.runFor(1000);
    for (const box of grid.boxes) world.dataOn(box).delay.set(syncMs);
    assertEquals(answered(put("c", "green")), [false]);
    assertEquals(answered(...reads("red"), ...reads("green")), [true, true, false, false]);
  });

  Deno.test(`${name}: pages and counts show only durable and current writes, under faults`, () => {
    const scenario = cardScenario(place);
    // With shards, the last seed deletes the entity at a page's cursor between the page's rounds.
    for (const seed of [1n, 2n, 3n, 146835n]) {
      assertEquals(runScenario(scenario, seed, { brief: true }).failure, undefined, `seed ${seed}`);
    }
  });
}
