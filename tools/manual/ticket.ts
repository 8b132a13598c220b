// The reader's ticket.ts, of which an invariant in the manual checks the requests. Only its types count.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "ticket",
  keyedBy: "ticket",
  requests: {
    change: {
      input: z.object({ ticket: z.string(), tenant: z.string() }),
      output: z.object({ ok: z.boolean() }),
    },
  },
  durable: z.object({ tenant: z.string().default("") }),
  on: { change() {} },
});
