import { assertEquals, assertLess } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../core/definitions/define.ts";
import { agentId } from "../core/id.ts";
import { tcp } from "../transport/tcp.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { startLoneBox } from "../tests/rigs/lone_box.ts";
import { inStretches, stretchMs } from "./turns.ts";

/** Writes to a connection of this process, and tells how often `count` was due until the other end has read it. */
async function countUntilRead(count: () => number): Promise<number> {
  const listener = await tcp.listen("127.0.0.1:0");
  const near = await tcp.dial(listener.address, new AbortController().signal);
  const far = await listener.accept();
  const reading = far?.read();
  const before = count();
  await near.write(new Uint8Array(1));
  assertEquals((await reading)?.length, 1);
  for (const end of [near, far, listener]) end?.close();
  return count() - before;
}

Deno.test("inStretches() lets sockets be read during long work", async () => {
  const clock = new TestClock();
  const pause = inStretches(clock);
  let pieces = 0;
  let isOver = false;
  const working = (async () => {
    for (; !isOver; pieces++) {
      clock.stall(stretchMs);
      await pause();
    }
  })();
  assertLess(await countUntilRead(() => pieces), 20);
  isOver = true;
  await working;
});

Deno.test("a box reads its sockets while its agents keep each other busy", async () => {
  const clock = new TestClock();
  let steps = 0;
  const chatter = defineAgent({
    type: "chatter",
    protocol: { chat: z.object({}) },
    on: {
      chat(_state, message, ctx) {
        // A step takes at most 1,024 messages, so that this one happens in about every step.
        if (++steps % 1024 === 0) clock.stall(stretchMs);
        ctx.sendTo(agentId(ctx.self === "a" ? "b" : "a"), message);
      },
    },
  });
  const box = await startLoneBox({ agents: { a: chatter, b: chatter }, clock });
  box.addGuest(agentId("me"), () => {}).send(agentId("a"), { type: "chat" });
  assertLess(await countUntilRead(() => steps / 1024), 20);
  await box.close();
});
