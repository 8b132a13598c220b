// The counter of the README. Nothing in it knows how many boxes it lives on.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  doc: "Counts, and never forgets.",
  requests: {
    add: { input: z.object({ amount: z.int() }), output: z.object({ value: z.int() }) },
  },
  durable: z.object({ value: z.int().default(0) }),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.update({ value: durable.value + amount });
      return { value: durable.value };
    },
  },
});
