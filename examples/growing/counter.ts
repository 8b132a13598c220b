// A counter for each name. Nothing in it depends on how many boxes or shards it has.

import { defineAgent } from "ovid";
import { z } from "zod";

const total = z.object({ value: z.int() });

export default defineAgent({
  type: "counter",
  doc: "Counts for each name.",
  keyedBy: "name",
  requests: { add: { input: z.object({ name: z.string(), amount: z.int() }), output: total } },
  queries: { get: { input: z.object({ name: z.string() }), output: total } },
  durable: z.object({ value: z.int().default(0) }),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.update({ value: durable.value + amount });
      return { value: durable.value };
    },
    get: ({ durable }) => ({ value: durable.value }),
  },
});
