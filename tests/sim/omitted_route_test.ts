// A plain question for "backup", from code that declares no routes, in a grid with such an agent.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { World } from "../../sim/world/world.ts";

const copy = defineAgent({
  type: "copy",
  keyedBy: "key",
  protocol: {
    find: z.object({ key: z.string() }),
    name: z.object({ key: z.string() }),
    found: z.object({ agent: z.string() }),
  },
  strict: false,
  requests: { find: "found", name: "found" },
  asks: { name: "found" },
  durable: z.object({}),
  on: {
    find: (_state, _message, ctx) =>
      void ctx.ask("backup", { type: "name", key: "b" }, { timeoutMs: 1000 }),
    name: (_state, _message, ctx) => ctx.answer({ type: "found", agent: ctx.self }),
  },
  onAnswer: { name: (_state, [{ agent }], ctx) => ctx.answer({ type: "found", agent }) },
  onTimeout: { name: (_state, _question, ctx) => ctx.answer({ type: "found", agent: "none" }) },
});

/** The agents that the questions of `primary`, `spare` and `backup` reach. */
function receivers(home: object, primary: object): string[] {
  const entry = { type: "copy", ...home };
  const agents = { primary: { ...entry, ...primary }, spare: entry, backup: entry };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const definitions = withParts(new Map([...builtIns, ["copy", copy], ["other", copy]]), grid);
  const world = new World({ grid: asNew(grid, definitions), definitions, seed: 1n });
  world.start();
  world.runFor(2000);
  return Object.keys(agents).map((agent) => {
    let found;
    world.operator.ask(agent, { type: "find", key: "a" }, (answer) => found = answer.agent);
    world.runUntil(() => found !== undefined);
    return found;
  });
}

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};
const routes = { backup: ["backup"] };

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`an omitted route does not lead to the agent of its name, on ${where}`, () => {
    assertEquals(receivers(home, { routes }), ["backup", "none", "none"]);
  });

  Deno.test(`an agent is asked by name, also by itself, on ${where}`, () => {
    assertEquals(receivers(home, { routes: { backup: ["spare"] } }), ["spare", "backup", "backup"]);
    assertEquals(receivers(home, { type: "other", routes }), ["backup", "backup", "backup"]);
  });
}
