// An agent, written against 0.1.0, whose answer shows the rules that it follows. Under those of
// 0.1, `ctx.update` also transforms a value that equals the stored one.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "probe",
  keyedBy: "key",
  protocol: {
    ask: z.object({ key: z.string() }),
    has: z.object({ rules: z.string(), requests: z.int() }),
  },
  requests: { ask: "has" },
  durable: z.object({
    it: z.object({ n: z.int().transform((n) => n * 2) }).optional(),
    requests: z.int().default(0),
  }),
  on: {
    ask({ durable }, { key }, ctx) {
      if (key === "bug") throw new Error("a bug");
      ctx.update({ it: { n: 1 }, requests: durable.requests + 1 });
      ctx.update({ it: { n: 2 } });
      const rules = durable.it?.n === 4 ? "0.1" : "0.2";
      ctx.answer({ type: "has", rules, requests: durable.requests });
    },
  },
});
