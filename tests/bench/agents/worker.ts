// A counter with one request for each kind of durable work, for `bench work` and `bench gateway`.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();

export default defineAgent({
  type: "worker",
  keyedBy: "key",
  protocol: {
    get: z.object({ key }),
    increment: z.object({ key }),
    announce: z.object({ key }),
    relay: z.object({ key }),
    echo: z.object({ key, text: z.string() }),
    incrementLater: z.object({ key, delayMs: z.int() }),
    counted: z.object({ total: z.int() }),
  },
  requests: {
    increment: "counted",
    announce: "counted",
    relay: "counted",
    echo: "counted",
    incrementLater: "counted",
  },
  queries: { get: "counted" },
  fromClients: ["get", "increment", "announce", "relay", "echo", "incrementLater"],
  asks: { increment: "counted" },
  activities: { echo: { input: z.string(), output: z.string() } },
  timers: ["increment"],
  durable: z.object({ total: z.int().default(0) }),
  on: {
    get: ({ durable }, _, ctx) => ctx.answer({ type: "counted", total: durable.total }),
    increment({ durable }, _, ctx) {
      ctx.update({ total: durable.total + 1 });
      ctx.answer({ type: "counted", total: durable.total });
    },
    announce({ durable }, _, ctx) {
      ctx.update({ total: durable.total + 1 });
      ctx.publish({ type: "counted", total: durable.total });
      ctx.answer({ type: "counted", total: durable.total });
    },
    relay: (_, { key }, ctx) => void ctx.ask("others", { type: "increment", key }),
    echo: (_, { text }, ctx) => void ctx.run("echo", text),
    incrementLater({ durable }, { delayMs }, ctx) {
      ctx.setAlarm("increment", ctx.wallNow + delayMs);
      ctx.answer({ type: "counted", total: durable.total });
    },
  },
  onAnswer: { increment: (_, [{ total }], ctx) => ctx.answer({ type: "counted", total }) },
  onResult: {
    echo({ durable }, result, ctx) {
      ctx.update({ total: result.ok ? result.value.length : -1 });
      ctx.answer({ type: "counted", total: durable.total });
    },
  },
  onTimer: { increment: ({ durable }, ctx) => ctx.update({ total: durable.total + 1 }) },
});
