// Real boxes whose agents' code does not return.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { start } from "./time_limit_support.ts";

const counter = (isKeyed: boolean) =>
  `import { defineAgent } from "ovid";
import { z } from "zod";
const named = z.object({ name: z.string() });
export default defineAgent({
  type: "counter",
  ${isKeyed ? `keyedBy: "name",` : ""}
  protocol: {
    add: named, spin: named, peek: named, arm: named, rush: named, tell: named,
    hop: named.extend({ left: z.int() }),
    match: named.extend({ text: z.string().regex(/^(a+)+$/) }),
    is: z.object({ count: z.int() }),
  },
  strict: false,
  requests: { add: "is", spin: "is", arm: "is", match: "is", rush: "is", tell: "is" },
  queries: { peek: "is" },
  timers: ["ring", "far"],
  durable: z.object({ count: z.int().default(0) }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.answer({ type: "is", count: durable.count });
    },
    spin(_state, _, ctx) {
      for (let count = 0; ; count++) {
        ctx.update({ count });
        ctx.setTimer("far", 1e6 - count % 1000);
      }
    },
    peek() { for (;;); },
    match() {},
    tell(_state, { name }, ctx) {
      ctx.sendTo(ctx.self, { type: "match", name, text: "a".repeat(70) + "!" });
      ctx.answer({ type: "is", count: 0 });
    },
    arm(_state, _, ctx) {
      ctx.setAlarm("ring", ctx.wallNow + 300);
      ctx.answer({ type: "is", count: 0 });
    },
    rush(_state, { name }, ctx) {
      ctx.sendTo(ctx.self, { type: "hop", name, left: 50_000 });
      ctx.answer({ type: "is", count: 0 });
    },
    hop(_state, { name, left }, ctx) {
      while (left === 0);
      ctx.sendTo(ctx.self, { type: "hop", name, left: left - 1 });
    },
  },
  onTimer: {
    ring({ durable }, ctx) {
      while (durable.count === 0);
      ctx.update({ count: 1000 });
    },
    far() {},
  },
});`;

const workflow = `import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "trip",
  input: z.object({ loops: z.boolean() }),
  output: z.int(),
  *run(flow, { loops }) {
    yield* flow.sleep(300);
    while (loops);
    return 7;
  },
});`;

const limit = "did not return within 900 ms, and was interrupted: ";

for (
  const [where, isKeyed, count, more] of [
    ["on one box", true, 1, {}],
    ["without keys", false, 1, {}],
    ["on shards", true, 3, { shard: { by: "name", into: 2 } }],
    ["in a sandbox", true, 1, { sandbox: true }],
  ] as const
) {
  Deno.test(`code that does not return fails alone, and its alarm is held, ${where}`, async () => {
    await using grid = await start(counter(isKeyed), count, more);
    const ann = { name: "ann" };
    const whose = `${isKeyed ? ' for key "ann"' : ""} of agent it`;
    await grid.post("arm", ann);
    await grid.logged(`${limit}alarm "ring"${whose}`);
    await grid.ready();
    const isHeld = async () => /held/.test((await grid.ovid("work")).stdout);
    await eventually("the alarm is held", isHeld, 30_000);
    assertEquals((await grid.post("add", ann)).count, 1);
    for (const type of ["spin", "peek"]) {
      assertEquals((await grid.post(type, ann)).status, 500, grid.log());
      await grid.logged(`${limit}message "${type}"${whose}`);
    }
    const match = { ...ann, text: `${"a".repeat(60)}!` };
    await grid.post("tell", ann);
    await grid.logged(`${limit}schema `);
    assertEquals((await grid.post("match", match)).status, 400);
    assertEquals((await grid.post("add", ann)).count, 2);
    assertEquals((await grid.ovid("work", "retry", "--failing", "ring")).code, 0);
    await eventually("the alarm has fired", async () => (await grid.post("add", ann)).count > 1000);
    assertEquals(grid.log().split(`${limit}message "spin"`).length, 2, "no copy ran as long");
    assert(!/must end|was stopped/.test(grid.log()), grid.log());
  });
}

Deno.test("a run that does not return is held, and other runs go on", async () => {
  await using grid = await start(workflow, 1);
  assertEquals((await grid.post("start", { key: "a", input: { loops: true } })).status, 200);
  await grid.logged('for key "a" of agent it');
  await grid.ready();
  assertEquals(
    (await grid.post("start", { key: "b", wait: true, input: { loops: false } })).output,
    7,
  );
  assertStringIncludes((await grid.ovid("work")).stdout, "held");
});

Deno.test("a busy box outlives a handler that does not return, and keeps its data", async () => {
  await using grid = await start(counter(true), 1);
  assertEquals((await grid.post("add", { name: "ann" })).count, 1);
  await grid.post("rush", { name: "ann" });
  await grid.logged(`${limit}message "hop" for key "ann" of agent it`);
  await grid.ready();
  assertEquals((await grid.post("add", { name: "ann" })).count, 2);
});

for (const count of [1, 3]) {
  Deno.test(`a request that loops restarts one box of ${count}, and its caller gets an error`, async () => {
    await using grid = await start(counter(true), count);
    const send = (type: string) =>
      grid.ovid("send", JSON.stringify({ type, name: "ann" }), "--timeout", "30000");
    await send("add");
    const { stdout, stderr } = await send("spin");
    assertStringIncludes(stdout + stderr, "was interrupted");
    await grid.logged(`${limit}message "spin" for key "ann" of agent it`);
    assertStringIncludes((await send("add")).stdout, '{"count":2}');
    assertEquals(grid.log().match(/has restarted/g)?.length, 1, grid.log());
  });
}
