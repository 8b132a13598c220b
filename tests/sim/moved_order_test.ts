// An agent on three boxes gets each client's messages in the order in which they were sent, though it throws, or moves.

import { assert, assertEquals } from "@std/assert";
import { type AgentDefinition, defineAgent } from "ovid";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { formatRequest, makeAsker, parseMessage } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { agentIn } from "../../core/host/inner_view.ts";

/** Keeps all numbers in the order in which they came. Throws at -1, and gives up at -2. */
const list = defineAgent({
  type: "list",
  protocol: { put: z.object({ value: z.int() }), all: z.object({ values: z.array(z.int()) }) },
  record: z.object({ value: z.int() }),
  durable: () => ({ values: [] as number[] }),
  apply: ({ values }, { value }) => void values.push(value),
  on: {
    put(state, { value }, ctx) {
      if (value === -2) ctx.fail("beyond repair");
      if (value < 0) throw new Error("spoilt");
      ctx.append({ value });
      ctx.reply({ type: "all", values: [...state.durable.values] });
    },
  },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

/** The list has a 0. Ann and bob write to it from a fourth box. */
function listing(seed: bigint) {
  const agents = {
    list: { type: "list", boxes },
    ann: { type: "asker", box: "127.0.0.1:4" },
    bob: { type: "asker", box: "127.0.0.1:4" },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const types: AgentDefinition[] = [list, makeAsker("asker", ["put"], ["all"]), vrClient];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const world = new World({
    ...{ grid: asNew(grid, definitions), laterGrid: grid, definitions, seed },
    allowFaults: true,
  });
  const put = (value: number, from = "ann") =>
    world.line(from, formatRequest("list", { type: "put", value }));
  /** Puts one more number, and returns all. */
  const all = () => {
    const answers = world.printed("ann").length;
    put(1e6);
    world.runUntil(() => world.printed("ann").length > answers, { withinMs: 5000, what: "all" });
    return parseMessage(world.printed("ann").at(-1) ?? "")["values"] as number[];
  };
  world.start();
  put(0);
  world.runUntil(() => world.printed("ann").length === 1, { withinMs: 5000, what: "an answer" });
  return { world, put, all };
}

Deno.test("an agent on three boxes gets messages in order though it throws", () => {
  for (let seed = 1n; seed <= 3n; seed++) {
    const { world, put, all } = listing(seed);
    for (let value = 10; value <= 300; value += 10) {
      put(value);
      world.runFor((value / 10) % 4);
      put(value + 1);
      put(-1, "bob");
      put(value + 2);
      put(value + 3);
      world.runFor(2600);
    }
    const values = all();
    assertEquals(values, values.toSorted((a, b) => a - b), `seed ${seed}`);
  }
});

Deno.test("an agent that has failed for good on one box runs on another one, though no mail comes", () => {
  const { world, put } = listing(1n);
  const running = () => boxes.map((_, at) => agentIn(world.inspect(`list/${at + 1}`))?.term);
  put(-2, "bob");
  world.runFor(1000);
  assertEquals(running(), [undefined, 2, undefined]);
});

Deno.test("a request from before an agent moved does not follow later ones of the same client", () => {
  const { world, put, all } = listing(1n);
  const [home = "", ...others] = boxes;
  for (const box of others) world.cut(home, box);
  put(1);
  world.runFor(2000);
  put(2);
  world.runFor(200);
  put(3);
  world.runFor(200);
  world.heal();
  world.runFor(1000);
  assertEquals(all(), [0, 2, 3, 1e6]);
});

Deno.test("an agent does not stay with a replica whose executor has failed, when that leads again", () => {
  const { world, put } = listing(1n);
  put(-2, "bob");
  world.runFor(1000);
  // Whichever box stops gracefully hands over to the next in turn, so the first one gets the lead again.
  for (const box of [boxes[1], boxes[2]]) {
    world.stop(box);
    world.runFor(2000);
    const running = [2, 3].filter((at) => agentIn(world.inspect(`list/${at}`)) !== undefined);
    assertEquals(running.length, 1, `after ${box} has stopped`);
    world.start(box);
    world.runFor(1000);
  }
});
