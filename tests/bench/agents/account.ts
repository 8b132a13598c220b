// An account with a unique address, for `bench entities`.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();

export default defineAgent({
  type: "account",
  keyedBy: "key",
  protocol: { create: z.object({ key, email: z.string() }), done: z.object({}) },
  requests: { create: "done" },
  durable: z.object({ email: z.string().optional() }),
  index: ({ email }) => ({ email }),
  unique: ["email"],
  on: {
    create(_, { email }, ctx) {
      ctx.update({ email });
      ctx.answer({ type: "done" });
    },
  },
});
