// The counter of the README. Nothing in it knows how many boxes it lives on.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  doc: "Counts, and never forgets.",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  requests: { add: "total" },
  record: z.object({ amount: z.int() }),
  durable: () => ({ value: 0 }),
  apply: (durable, { amount }) => void (durable.value += amount),
  on: {
    add(state, { amount }, ctx) {
      ctx.append({ amount });
      return { value: state.durable.value };
    },
  },
});
