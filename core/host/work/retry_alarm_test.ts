import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";

Deno.test("an alarm with an error is failing work, and waits for at most ten minutes", () => {
  const definition = defineAgent({
    type: "poller",
    keyedBy: "key",
    protocol: { poll: z.object({ key: z.string(), ms: z.int() }) },
    timers: ["again"],
    durable: z.object({}),
    on: { poll: (_, { ms }, ctx) => ctx.setAlarm("again", ctx.wallNow + ms, undefined, "no feed") },
    onTimer: { again() {} },
  });
  const agent = rig(definition, { peers: ["ann"] });
  const poll = (ms) => agent.deliver("ann", { type: "poll", key: "k", ms });
  assertThrows(() => poll(600_001), RangeError, "Cannot set alarm again with an error");
  poll(600_000);
  agent.advance(599_999);
  assertEquals(agent.entity("k").work.map(({ error, attempts }) => [error, attempts]), [[
    "no feed",
    1,
  ]]);
  agent.advance(1);
  assertEquals(agent.entity("k").work, []);
});
