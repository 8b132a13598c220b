// Activities that emit and read the state, in a real box. tests/contract/events.ts has what holds in every deployment.

import { assert, assertEquals, assertLess, assertRejects } from "@std/assert";
import type { Activities, ActivityContextOf } from "../../core/contract/activity_types.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { agentId } from "../../core/id.ts";
import { TestClock } from "../../tests/rigs/clock.ts";
import { speaker, subscription } from "../../tests/rigs/speaker.ts";
import { startLoneBox } from "../../tests/rigs/lone_box.ts";
import { silent } from "../telemetry/logger.ts";
import { emitLimits } from "./attempt_channel.ts";
import { slow } from "../../tests/rigs/slow.ts";
import type { Emitted } from "../../core/contract/activity.ts";

async function start(speak: Activities<typeof speaker>["speak"], text = "") {
  const clock = new TestClock();
  const box = await startLoneBox({
    agents: { speaker },
    activities: { speaker: { speak } },
    log: silent,
    clock,
  });
  const events: (AnyMessage & Emitted)[] = [];
  const ended = Promise.withResolvers<unknown>();
  const me = box.addGuest(agentId("me"), (_, mail) => {
    if (mail.type !== "ovid.event") return;
    const event = mail.event as AnyMessage;
    if (event.type === "ended") ended.resolve(event.text);
    else events.push(event);
  });
  const send = (message: AnyMessage) => me.send(agentId("speaker"), message);
  send(subscription);
  send({ type: "write", key: "a", text });
  send({ type: "go", key: "a" });
  return { clock, events, send, ended: ended.promise, [Symbol.asyncDispose]: () => box.close() };
}

slow.test("an activity that awaits emit loses nothing", async () => {
  await using run = await start(async (_, { emit }) => {
    for (let at = 0; at < 3000; at++) await emit({ type: "token", text: `${at}`.padEnd(1000) });
    return "";
  });
  await run.ended;
  assertEquals(run.events.map(({ text }) => Number(text)), [...Array(3000).keys()]);
});

slow.test("an activity that does not await emit loses the oldest events, and subscribers are told", async () => {
  await using run = await start((_, { emit }) => {
    for (let at = 0; at < 10_000; at++) emit({ type: "token", text: "x".repeat(1000) });
    return "";
  });
  await run.ended;
  assertLess(run.events.length, emitLimits.waitingLength / 1000);
  assertEquals([run.events[1], run.events.at(-1)?.["ovid.attempt"]?.index], [{
    type: "ovid.missed",
  }, 9999]);
});

Deno.test("timers and other entities go on while an activity emits without end", async () => {
  let isOver = false;
  await using run = await start(async (_, { emit, key }) => {
    if (key === "a") setTimeout(() => run.send({ type: "go", key: "b" }));
    while (key === "a" && !isOver) await emit({ type: "token", text: "" });
    return `${key}`;
  });
  assertEquals(await run.ended, "b");
  isOver = true;
});

Deno.test("an activity reads a state of 8 MB", async () => {
  await using run = await start(
    async (_, { state }) => `${(await state()).texts[0]?.length}`,
    "x".repeat(8e6),
  );
  assertEquals(await run.ended, "8000000");
});

Deno.test("an attempt that has timed out emits nothing, and cannot read", async () => {
  const contexts: ActivityContextOf<typeof speaker>[] = [];
  await using run = await start((_, context) => new Promise(() => contexts.push(context)));
  await run.clock.advanceUntil("the second attempt", () => contexts.length === 2);
  const [first, second] = contexts;
  assert(first && second);
  await first.emit({ type: "token", text: "late" });
  await assertRejects(first.state, Error, "Cannot read the state");
  await second.emit({ type: "token", text: "new" });
  await second.state();
  assertEquals(run.events.map(({ text }) => text), ["new"]);
});
