// The stock, with one entity for each item. Orders hold units, and then buy them or give them back.

import { defineAgent } from "ovid";
import { z } from "zod";

export const goods = z.object({ item: z.string(), units: z.int().min(1) });

const counts = z.object({ held: z.int(), sold: z.int() });

export default defineAgent({
  type: "stock",
  version: 2, // Version 1 had `record` and `apply`.
  keyedBy: "item",
  attrs: z.object({ unitsOfEach: z.int() }),
  // Each takes effect once, however often it arrives.
  requests: {
    hold: { input: goods, output: z.object({ ok: z.boolean() }) },
    settle: { input: goods.extend({ isSold: z.boolean() }), output: counts },
  },
  queries: { count: { input: z.object({ item: z.string() }), output: counts } },
  fromClients: ["count"],
  durable: z.object({ held: z.int().default(0), sold: z.int().default(0) }),
  on: {
    hold({ durable: { held, sold } }, { units }, ctx) {
      const ok = held + sold + units <= ctx.attrs.unitsOfEach;
      if (ok) ctx.update({ held: held + units });
      return { ok };
    },
    settle({ durable }, { units, isSold }, ctx) {
      ctx.update({ held: durable.held - units, sold: durable.sold + (isSold ? units : 0) });
      return durable;
    },
    count: ({ durable }) => durable,
  },
});
