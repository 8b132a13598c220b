// Pending work after the wall clock has jumped forward, on real boxes and in the simulator.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { memoryJournal, MemoryStore } from "../../box/journal/memory.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { World } from "../../sim/world/world.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { TestClock } from "../rigs/clock.ts";
import { deployments } from "./deployments.ts";

const hour = 3_600_000;

/** Its alarm is due an hour after its start, and its question times out after two. */
function programOf(home, seen) {
  const sleeper = defineAgent({
    type: "sleeper",
    strict: false,
    protocol: { poke: z.object({}), poked: z.object({}) },
    asks: { poke: "poked" },
    routes: ["deaf"],
    timers: ["ring"],
    durable: z.object({ since: z.number().default(0) }),
    start({ durable }, ctx) {
      if (durable.since > 0) return;
      ctx.update({ since: ctx.wallNow });
      ctx.setAlarm("ring", ctx.wallNow + hour);
      ctx.ask("deaf", { type: "poke" }, { durable: true, retryMs: hour, timeoutMs: 2 * hour });
    },
    on: {},
    onAnswer: { poke() {} },
    onTimer: { ring: ({ durable }, ctx) => void seen.push(ctx.wallNow - durable.since) },
    onTimeout: { poke: ({ durable }, _, ctx) => void seen.push(ctx.wallNow - durable.since) },
  });
  const deaf = defineAgent({
    type: "deaf",
    protocol: { poke: z.looseObject({}) },
    on: { poke() {} },
  });
  const agents = {
    sleeper: { type: "sleeper", ...home, routes: { deaf: ["deaf"] } },
    deaf: { type: "deaf", box: deployments["one box"].box },
  };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const definitions = withParts(
    new Map([sleeper, deaf, vrClient].map((each) => [each.type, each])),
    grid,
  );
  return { grid: asNew(grid, definitions), definitions };
}

/** The first jump ends ten seconds before the alarm, and the second one after the timeout. */
async function assertOnTime(seen, advance, jump) {
  await advance(3000);
  await jump(hour - 13_000);
  await advance(15_000);
  assertEquals(seen.map((ms) => Math.floor(ms / 1000)), [hour / 1000]);
  await jump(hour);
  await advance(2000);
  assertEquals(seen.length, 2);
}

for (const where of ["one box", "three boxes"]) {
  Deno.test(`alarms and timeouts follow a jump of the clock: ${where}, real`, async () => {
    const [seen, time, transport] = [[], new TestClock(), new MemoryNetwork()];
    const program = programOf(deployments[where], seen);
    let aheadMs = 0;
    const clock = {
      now: () => time.now(),
      wallNow: () => time.wallNow() + aheadMs,
      startTimer: (ms, act) => time.startTimer(ms, act),
    };
    const log = { debug() {}, info() {}, warn() {}, error() {} };
    const boxes = await time.run(Promise.all(program.grid.boxes.map((box) => {
      const journal = memoryJournal(new MemoryStore());
      return Box.start({ ...program, box, transport, clock, journal, log, seed: 1n });
    })));
    try {
      await assertOnTime(seen, (ms) => time.advance(ms), (ms) => aheadMs += ms);
    } finally {
      await time.run(Promise.all(boxes.map((box) => box.close())));
    }
  });

  Deno.test(`alarms and timeouts follow a jump of the clock: ${where}, simulated`, async () => {
    const seen = [];
    const world = new World({ ...programOf(deployments[where], seen), seed: 1n, checks: false });
    world.start();
    await assertOnTime(seen, (ms) => world.runFor(ms), (ms) => {
      for (const box of world.grid.boxes) world.suspend(box);
      world.runFor(ms);
      for (const box of world.grid.boxes) world.resume(box);
    });
  });
}
