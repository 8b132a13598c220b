// ../old/stock.ts with returned answers.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });

export default defineAgent({
  type: "stock",
  keyedBy: "key",
  protocol: {
    reserve: keyed,
    count: keyed,
    release: keyed,
    reserved: z.object({ number: z.int() }),
  },
  requests: { reserve: "reserved", release: "reserved" },
  queries: { count: "reserved" },
  durable: z.object({ number: z.int().default(0), waiting: z.string().optional() }),
  on: {
    reserve({ durable }, { key }, ctx) {
      ctx.update({ number: durable.number + 1 });
      if (!key.startsWith("held")) return { number: durable.number };
      ctx.update({ waiting: ctx.request });
    },
    release({ durable: { number, waiting } }, _, ctx) {
      if (waiting !== undefined) ctx.answer({ type: "reserved", number }, waiting);
      return { number };
    },
    count: ({ durable: { number } }) => ({ number }),
  },
});
