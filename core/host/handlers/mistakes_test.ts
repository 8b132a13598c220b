// Mistakes of a handler fail its step on a host without the checks of a rig, as a box has it.

import { assertEquals, assertMatch } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";

/** Runs an agent whose request `go` stores `n: 1` and then calls `act`, as its query `get` does. */
function hosted(done: z.ZodType, act: (ctx) => unknown) {
  const key = z.object({ key: z.string() });
  const agent = new Stepper(defineAgent({
    type: "it",
    keyedBy: "key",
    protocol: { go: key, get: key, done },
    requests: { go: "done" },
    queries: { get: "done" },
    timers: ["ring"],
    durable: z.object({ n: z.int().default(0) }),
    on: {
      go: (_state, _, ctx) => void (ctx.update({ n: 1 }), act(ctx)),
      get: (_state, _, ctx) => void act(ctx),
    },
    onTimer: { ring() {} },
  }));
  agent.options = { checks: false };
  agent.restart();
  return { agent, ask: (type: string) => agent.request("ann", 1, { type, key: "k" }) };
}

const counted = z.object({ n: z.int() });

Deno.test("an invalid answer fails its step, which sends and stores nothing", () => {
  for (const done of [counted, z.preprocess((each) => each, counted)]) {
    for (const type of ["go", "get"]) {
      const { agent, ask } = hosted(done, (ctx) => ctx.answer({ type: "done", n: "7", pin: 1 }));
      const [failure, ...others] = ask(type);
      assertMatch(`${failure.why}`, /Cannot send done: the protocol of it refuses it: .*n: /);
      assertEquals([failure.pin, others, agent.image.records], [undefined, [], []]);
    }
  }
});

Deno.test("a handler that catches the error of an invalid answer can answer again", () => {
  const { ask } = hosted(counted, (ctx) => {
    try {
      ctx.answer({ type: "done", n: "7" });
    } catch {
      ctx.answer({ type: "done", n: 7 });
    }
  });
  assertEquals([...ask("go"), ...ask("go")].map(({ n }) => n), [7, 7]);
});

Deno.test("an alarm for a duration or a time in seconds fails its step, unless the clock is there", () => {
  const whyAt = (at: number, wallNow = 1_800_000_000_000) => {
    const { agent, ask } = hosted(z.object({}), (ctx) => {
      ctx.setAlarm("ring", at);
      ctx.answer({ type: "done" });
    });
    agent.wallNow = wallNow;
    return ask("go")[0].why;
  };
  for (const at of [0.5, 60_000, 1_800_000_060, 1e11 - 1]) {
    assertMatch(`${whyAt(at)}`, /looks like a duration, ctx.now or seconds/);
  }
  for (const at of [-1, 0, 1e11, 1_700_000_000_000]) assertEquals(whyAt(at), undefined);
  assertEquals(whyAt(60_000, 1000), undefined);
});
