// Counts the reservations of each key. One whose key begins with "held" is answered only by `release`.

import { defineAgent } from "ovid";
import { z } from "zod";
import { keyed, stockProtocol } from "./protocol.ts";

export default defineAgent({
  type: "stock",
  keyedBy: "key",
  strict: true,
  protocol: { ...stockProtocol, release: keyed },
  requests: { reserve: "reserved", release: "reserved" },
  queries: { count: "reserved" },
  durable: z.object({ number: z.int().default(0), waiting: z.string().optional() }),
  on: {
    reserve({ durable }, { key }, ctx) {
      ctx.update({ number: durable.number + 1 });
      if (key.startsWith("held")) ctx.update({ waiting: ctx.request });
      else ctx.answer({ type: "reserved", number: durable.number });
    },
    release({ durable: { number, waiting } }, _, ctx) {
      if (waiting !== undefined) ctx.answer({ type: "reserved", number }, waiting);
      ctx.answer({ type: "reserved", number });
    },
    count: ({ durable: { number } }, _, ctx) => ctx.answer({ type: "reserved", number }),
  },
});
