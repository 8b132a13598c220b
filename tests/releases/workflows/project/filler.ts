// Lengthens the journal of its box, so that the box writes a snapshot.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "filler",
  protocol: { fill: z.object({ records: z.int(), length: z.int() }), filled: z.object({}) },
  requests: { fill: "filled" },
  record: z.string(),
  durable: () => ({}),
  apply() {},
  on: {
    fill(_, { records, length }, ctx) {
      for (let i = 0; i < records; i++) ctx.append("x".repeat(length));
      ctx.answer({ type: "filled" });
    },
  },
});
