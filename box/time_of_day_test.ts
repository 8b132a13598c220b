import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../core/definitions/define.ts";
import { agentId, type BoxId } from "../core/id.ts";
import { Grounds } from "../tests/rigs/boxes.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { MemoryNetwork } from "../transport/memory.ts";

const day = 86_400_000;

const watch = defineAgent({
  type: "watch",
  attrs: z.object({ clockDriftPpm: z.int().optional() }),
  protocol: { time: z.object({ at: z.number() }) },
  on: { time: (_state, _message, ctx) => ctx.reply({ type: "time", at: ctx.wallNow }) },
});

/** A box for each of `offMs`, which says how far its clock is ahead, and may change. */
async function startGrid(offMs: number[]) {
  const clock = new TestClock();
  const ids = offMs.map((_, index) => `127.0.0.1:${5000 + index}` as BoxId);
  const lines = {
    ...Object.fromEntries(ids.map((box, index) => [`w${index}`, { type: "watch", box }])),
    lessee: { type: "watch", box: ids[0], attrs: { clockDriftPpm: 1 } },
  };
  const grounds = new Grounds(lines, [watch], new MemoryNetwork());
  const boxes = await Promise.all(ids.map((box, index) =>
    grounds.start(box, {
      clock: {
        now: () => clock.now(),
        wallNow: () => clock.wallNow() + offMs[index],
        startTimer: (ms, act) => clock.startTimer(ms, act),
      },
    })
  ));
  await clock.advance(2000);
  const answers: number[] = [];
  const me = boxes[0].box.addGuest(agentId("me"), (_, { at }) => answers.push(Number(at)));
  return {
    clock,
    boxes,
    /** How far ahead the time is that an agent of the first box sees. */
    async seenBy(agent: string) {
      me.send(agentId(agent), { type: "time", at: 0 });
      await clock.until("the time is told", () => answers.length > 0);
      return Number(answers.pop()) - clock.wallNow();
    },
    reported: () => boxes.map(({ box }) => box.status().clock?.aheadMs),
    logged: () => boxes.flatMap(({ logged }) => logged().filter((line) => /^this box/.test(line))),
    async [Symbol.asyncDispose]() {
      await clock.run(Promise.all(boxes.map(({ box }) => box.close())));
    },
  };
}

Deno.test("a box whose clock jumps keeps the time of the majority, except for leases, and says so once", async () => {
  const offMs = [0, 0, 0];
  await using grid = await startGrid(offMs);
  offMs[0] = day;
  assertEquals([await grid.seenBy("w0"), await grid.seenBy("lessee")], [0, day]);
  await grid.clock.advance(3000);
  assertEquals(grid.reported(), [day, undefined, undefined]);
  offMs[0] = 30_000;
  await grid.clock.advance(2000);
  assertEquals([await grid.seenBy("w0"), grid.reported()[0]], [30_000, undefined]);
  assertEquals(grid.logged(), [
    "this box has a clock that is 24.0 h ahead of most boxes, and uses their time. Correct its clock",
    "this box agrees with the others on the time again",
  ]);
});

Deno.test("a box that starts with a wrong clock keeps the time of the majority while one of them is linked", async () => {
  await using grid = await startGrid([-day, 0, 0]);
  const seen = [await grid.seenBy("w0")];
  for (const { box } of grid.boxes.slice(1)) {
    await grid.clock.run(box.close());
    await grid.clock.advance(2000);
    seen.push(await grid.seenBy("w0"));
  }
  assertEquals(seen, [0, 0, -day]);
});

Deno.test("boxes whose clocks all jump follow them, and log nothing", async () => {
  const offMs = [0, 0, 0];
  await using grid = await startGrid(offMs);
  offMs.fill(day);
  await grid.clock.advance(2000);
  assertEquals([await grid.seenBy("w0"), grid.logged()], [day, []]);
});

Deno.test("two boxes that disagree keep their own time, and both say so", async () => {
  await using grid = await startGrid([day, 0]);
  assertEquals([await grid.seenBy("w0"), grid.reported()], [day, [day, -day]]);
});
