// The counter of the README. Nothing in it knows how many boxes it lives on.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  doc: "Counts, and never forgets.",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  requests: { add: "total" },
  durable: z.object({ value: z.int().default(0) }),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.update({ value: durable.value + amount });
      return { value: durable.value };
    },
  },
});
