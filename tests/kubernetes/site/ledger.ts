// Remembers each entry that it has been given, so that a lost write shows as a missing entry.

import { defineAgent } from "ovid";
import { z } from "zod";

const request = z.object({ entry: z.int() });

export default defineAgent({
  type: "ledger",
  keyedBy: "entry",
  protocol: { write: request, read: request, state: z.object({ isWritten: z.boolean() }) },
  requests: { write: "state" },
  queries: { read: "state" },
  durable: z.object({ isWritten: z.boolean().default(false) }),
  on: {
    write(_state, _message, ctx) {
      ctx.update({ isWritten: true });
      ctx.answer({ type: "state", isWritten: true });
    },
    read({ durable }, _message, ctx) {
      ctx.answer({ type: "state", isWritten: durable.isWritten });
    },
  },
});
