// A counter for each name. Nothing in it depends on how many boxes or shards it has.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  doc: "Counts for each name.",
  keyedBy: "name",
  protocol: {
    add: z.object({ name: z.string(), amount: z.int() }),
    get: z.object({ name: z.string() }),
    total: z.object({ value: z.int() }),
  },
  requests: { add: "total" },
  queries: { get: "total" },
  durable: z.object({ value: z.int().default(0) }),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.update({ value: durable.value + amount });
      return { value: durable.value };
    },
    get: ({ durable }) => ({ value: durable.value }),
  },
});
