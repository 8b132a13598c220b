import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "ticket",
  keyedBy: "key",
  protocol: { put: z.object({ key: z.string(), cents: z.int() }), done: z.object({}) },
  requests: { put: "done" },
  durable: z.object({ cents: z.int().default(0) }),
  index: ({ cents }) => ({ cents }),
  on: {
    put(_state, { cents }, ctx) {
      ctx.update({ cents });
      ctx.answer({ type: "done" });
    },
  },
});
