// Drawn starts, deletions, backups and restores. A plain model counts the lives of each key, and
// goes back with a restore. Lives and idempotency keys must match one to one.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { requestField } from "../../core/contract/tags.ts";
import { defineAgent, defineWorkflow } from "../../mod.ts";
import { formatRequest, makeAsker } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { Dice } from "../repairs/dice.ts";
import { backUp } from "../rigs/backup.ts";

const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);

const homes = {
  box: { box: boxes[0] },
  boxes: { boxes },
  shard: { boxes, shard: { by: "key", into: 2 } },
};

/** Pays in each of two rounds. The payment's input tells nothing of the run. */
const payoutOf = (options) =>
  defineWorkflow({
    type: "payout",
    input: z.int(),
    output: z.any(),
    activities: { pay: { input: z.null(), output: z.any() } },
    ...options,
    *run(flow, cents) {
      yield* flow.run("pay", null);
      return cents > 0 ? yield* flow.restart(0) : null;
    },
  });

const deskOf = (payout) =>
  defineAgent({
    type: "desk",
    keyedBy: "key",
    calls: { payout },
    protocol: { approve: z.object({ key: z.string(), input: z.int() }) },
    requests: { approve: null },
    durable: z.object({}),
    on: {
      approve(_, { key, input }, ctx) {
        ctx.ask("payout", { type: "start", key, input });
      },
    },
  });

function open(seed: number, home: object, options = {}) {
  const agents = {
    payout: { type: "payout", ...home },
    desk: { type: "desk", box: boxes[1] },
    ann: { type: "asker", box: boxes[2] },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const payout = payoutOf(options);
  const asker = makeAsker("asker", ["start", "approve", "workflow.delete"], ["run", "ok"]);
  const own = [payout, deskOf(payout), asker, vrClient];
  const definitions = withParts(new Map(own.map((each) => [each.type, each])), grid);
  const paid = new Set<string>();
  const pay = (_state, _input, { idempotencyKey }) => void paid.add(idempotencyKey);
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: BigInt(seed),
    standIns: { payout: { name: "bank", state: () => ({}), activities: { pay } } },
  });
  world.start();
  world.runFor(2000);
  let count = 0;
  /** Returns the idempotency keys that the message has led to. */
  const send = (to: string, message) => {
    const tag = [++count, Math.floor(world.wallNow), 0];
    paid.clear();
    world.line("ann", formatRequest(to, { ...message, [requestField]: tag }));
    world.runFor(300);
    return [...paid];
  };
  return { world, send };
}

for (const [name, home] of Object.entries(homes)) {
  Deno.test(`a start that is sent again after a restore keeps its keys, with ${name}`, () => {
    const ofAllGrids = new Set<string>();
    let [repeated, reused] = [0, 0];
    for (let seed = 1; seed <= (name === "box" ? 10 : 2); seed++) {
      const dice = new Dice(seed, "starts");
      const { world, send } = open(seed, home);
      const keysOfLife = new Map<string, string[]>();
      let model = { a: { life: 0, hasRun: false }, b: { life: 0, hasRun: false } };
      let backup = { restore: backUp(world, boxes), model: structuredClone(model) };
      for (let step = 0; step < 24; step++) {
        const key = dice.pick(["a", "b"]);
        const act = dice.pick(["start", "start", "approve", "delete", "restore", "backup"]);
        const own = model[key];
        if (act === "backup") {
          backup = { restore: backUp(world, boxes), model: structuredClone(model) };
        } else if (act === "restore") {
          backup.restore();
          world.runFor(3000);
          model = structuredClone(backup.model);
        } else if (own.hasRun) {
          send("payout", { type: "workflow.delete", key });
          model[key] = { life: own.life + 1, hasRun: false };
        } else if (act !== "delete") {
          const input = dice.pick([5, 5, 5, 7]);
          const keys = send(act === "start" ? "payout" : "desk", { type: act, key, input });
          const life = `${key} ${own.life} ${input}`;
          const where = `seed ${seed}, step ${step}, ${life}`;
          assertEquals(keys.length, 2, where);
          if (keysOfLife.has(life)) assertEquals(keys, keysOfLife.get(life), where);
          else assert(keys.every((each) => !ofAllGrids.has(each)), where);
          repeated += Number(keysOfLife.has(life));
          reused += Number(own.life > 0);
          keysOfLife.set(life, keys);
          for (const each of keys) ofAllGrids.add(each);
          own.hasRun = true;
        }
      }
    }
    assert(repeated > 0 && reused > 0, `${repeated} starts are repeated, ${reused} reuse a key`);
  });
}

Deno.test("with retentionMs, a key's next run has other keys, and a repeated start the same", () => {
  const { world, send } = open(1, homes.box, { retentionMs: 1000 });
  const start = (key: string) => send("payout", { type: "start", key, input: 0 });
  const first = start("a");
  world.runFor(2000);
  const restore = backUp(world, boxes);
  start("other");
  world.runFor(2000);
  const second = start("a");
  assertEquals(new Set([...first, ...second]).size, 2);
  restore();
  world.runFor(3000);
  assertEquals(start("a"), second);
});
