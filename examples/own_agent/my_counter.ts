// A counter that survives kill -9. It answers each `add` with the new total.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "my_counter",
  doc: "A durable counter: adds each amount once, and answers with the total.",
  // The messages that it receives and sends.
  protocol: {
    add: z.object({ amount: z.int().min(-1000).max(1000) }),
    get: z.object({}),
    total: z.object({ total: z.int() }),
  },
  // Mail may be lost, so clients repeat it. A request takes effect once, however often it arrives.
  requests: { add: "total" },
  // A query changes nothing.
  queries: { get: "total" },
  // The durable state survives crashes. Only `apply` changes it, one record at a time.
  record: z.object({ amount: z.int() }),
  durable: () => ({ total: 0 }),
  apply(durable, { amount }) {
    durable.total += amount;
  },
  on: {
    add(state, { amount }, ctx) {
      ctx.append({ amount });
      // Ovid sends the answer once the record is on disk, so a crash cannot undo what a client was told.
      return { total: state.durable.total };
    },
    get: (state) => ({ total: state.durable.total }),
  },
});
