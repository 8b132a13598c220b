// An agent without `keyedBy`, whose store has only its ledger. A lost idempotency key shows as another number.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "tickets",
  protocol: { draw: z.object({}), last: z.object({}), ticket: z.object({ number: z.int() }) },
  requests: { draw: "ticket" },
  queries: { last: "ticket" },
  durable: z.object({ drawn: z.int().default(0) }),
  on: {
    draw({ durable }, _, ctx) {
      const number = durable.drawn + 1;
      ctx.update({ drawn: number });
      ctx.answer({ type: "ticket", number });
    },
    last: ({ durable }, _, ctx) => ctx.answer({ type: "ticket", number: durable.drawn }),
  },
});
