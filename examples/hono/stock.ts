// The stock of each product. The agent knows nothing of HTTP.

import { defineAgent } from "ovid";
import { z } from "zod";

const product = z.string().max(100);

export default defineAgent({
  type: "stock",
  doc: "Counts the units of each product, and never hands out more than it has.",
  keyedBy: "product",
  requests: {
    change: {
      input: z.object({ product, by: z.int().min(-1000).max(1000) }),
      output: z.object({ isDone: z.boolean(), units: z.int() }),
    },
  },
  queries: { count: { input: z.object({ product }), output: z.object({ units: z.int() }) } },
  durable: z.object({ units: z.int().default(0) }),
  on: {
    change({ durable }, { by }, ctx) {
      const isDone = durable.units + by >= 0;
      if (isDone) ctx.update({ units: durable.units + by });
      return { isDone, units: durable.units };
    },
    count: ({ durable }) => durable,
  },
});
