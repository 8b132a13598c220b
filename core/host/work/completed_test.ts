import { assertEquals } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";

for (const durable of [false, true]) {
  Deno.test(`ctx.completed names an activity, or a ${durable ? "durable" : "plain"} question`, () => {
    const [begun, ended] = [[], []];
    const end = (_state, _outcome, ctx) => void ended.push(ctx.completed);
    const definition = defineAgent({
      type: "asker",
      protocol: { go: z.object({}), get: z.object({}), got: z.object({}), other: z.object({}) },
      asks: { get: "got" },
      activities: { act: { input: z.null(), output: z.null() } },
      timers: ["later"],
      durable: z.object({}),
      on: {
        go(_state, _, ctx) {
          const ask = () => ctx.askTo("bob", { type: "get" }, { durable, timeoutMs: 10 });
          begun.push(ctx.run("act", null), ask(), ask());
          ctx.setAlarm("later", ctx.wallNow + 20);
        },
        other: end,
      },
      onResult: { act: end },
      onAnswer: { get: end },
      onTimeout: { get: end },
      onTimer: { later: (state, ctx) => end(state, null, ctx) },
    });
    const agent = rig(definition, { peers: ["bob"] });
    agent.deliver("bob", { type: "go" });
    agent.finish("act", null);
    agent.answer(agent.sent[0], { type: "got" });
    agent.advance(20);
    agent.deliver("bob", { type: "other" });
    assertEquals(ended, [...begun, undefined, undefined]);
  });
}
