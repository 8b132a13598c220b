// Answers `pay` after an activity, and `forward` after it has asked another agent to pay.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });

export default defineAgent({
  type: "order",
  keyedBy: "key",
  unknownFields: "drop",
  protocol: { pay: keyed, forward: keyed, paid: z.object({}) },
  requests: { pay: "paid", forward: "paid" },
  fromClients: ["pay", "forward"],
  asks: { pay: "paid" },
  routes: ["next"],
  durable: z.object({}),
  // Most attempts wait for room, and so are started by the handler of another trace.
  activities: {
    call: {
      input: z.string(),
      output: z.null(),
      concurrency: 2,
      retryMsMax: 100,
      attempts: Infinity,
    },
  },
  on: {
    pay: (_, __, ctx) => void ctx.run("call", "first"),
    forward: (_, { key }, ctx) => void ctx.ask("next", { type: "pay", key }),
  },
  onAnswer: { pay: (_, __, ctx) => void ctx.run("call", "answered") },
  onResult: {
    call(_, __, ctx, step) {
      if (step === "first") ctx.run("call", "second");
      else ctx.answer({ type: "paid" });
    },
  },
});
