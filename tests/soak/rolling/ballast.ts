// Grows the journal of its box, so that the box writes a snapshot.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "ballast",
  protocol: { grow: z.object({ id: z.int() }) },
  record: z.object({ text: z.string() }),
  durable: () => ({ id: 0 }),
  apply: (durable) => void durable.id++,
  on: {
    grow(state, { id }, ctx) {
      // The client repeats its request.
      if (id > state.durable.id) ctx.append({ text: "x".repeat(500_000) });
      ctx.reply({ type: "grow", id });
    },
  },
});
