// A service as the manual of 0.3.0 taught it, with one forgotten answer. Each `wait` stays open
// until `release`: in the state, on a question, on an alarm or on an activity.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });

export default defineAgent({
  type: "shop",
  keyedBy: "key",
  unknownFields: "drop",
  protocol: {
    add: keyed,
    wait: keyed.extend({ on: z.enum(["state", "question", "alarm", "activity", "nothing"]) }),
    release: keyed,
    get: keyed,
    count: z.object({ count: z.int() }),
  },
  requests: { add: "count", wait: "count", release: "count" },
  queries: { get: "count" },
  asks: { wait: "count" },
  timers: ["poll"],
  activities: { poll: { input: z.null(), output: z.null(), attempts: Infinity, retryMsMax: 1000 } },
  durable: z.object({
    count: z.int().default(0),
    request: z.string().optional(),
    isReleased: z.boolean().default(false),
  }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.answer({ type: "count", count: durable.count });
    },
    wait({ durable }, { on }, ctx) {
      ctx.update({ count: durable.count + 1 });
      if (on === "state") ctx.update({ request: ctx.request });
      if (on === "alarm") ctx.setAlarm("poll", ctx.wallNow);
      if (on === "activity") ctx.run("poll", null);
      if (on !== "question") return;
      ctx.ask("shop", { type: "wait", key: "asked", on: "state" }, { durable: true });
    },
    release({ durable: { count, request } }, _, ctx) {
      ctx.update({ isReleased: true, request: undefined });
      if (request !== undefined) ctx.answer({ type: "count", count }, request);
      ctx.answer({ type: "count", count });
    },
    get: ({ durable: { count } }, _, ctx) => ctx.answer({ type: "count", count }),
  },
  onAnswer: { wait: (_state, [answer], ctx) => ctx.answer(answer) },
  onResult: { poll: ({ durable: { count } }, _, ctx) => ctx.answer({ type: "count", count }) },
  onTimer: {
    poll({ durable: { count, isReleased } }, ctx) {
      if (isReleased) ctx.answer({ type: "count", count });
      else ctx.setAlarm("poll", ctx.wallNow + 1000);
    },
  },
});
