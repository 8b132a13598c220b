// A ticket that refunds itself, at a rate that the payment provider accepts.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "ticket",
  keyedBy: "ticket",
  requests: {
    sell: { input: z.object({ ticket: z.string(), concert: z.string(), cents: z.int().min(1) }) },
    refund: { input: z.object({ ticket: z.string() }) },
  },
  activities: {
    payBack: { input: z.int(), output: z.null(), perSecond: 25 },
  },
  durable: z.object({
    concert: z.string().optional(),
    cents: z.int().default(0),
    status: z.enum(["unsold", "sold", "refunding", "refunded", "refused"]).default("unsold"),
  }),
  index: ({ concert, status, cents }) => ({ concert, status, cents }),
  on: {
    sell({ durable }, { concert, cents }, ctx) {
      if (durable.status === "unsold") ctx.update({ concert, cents, status: "sold" });
    },
    refund({ durable }, _, ctx) {
      if (durable.status === "sold") {
        ctx.update({ status: "refunding" });
        ctx.run("payBack", durable.cents);
      }
    },
  },
  onResult: {
    payBack: (_, result, ctx) => ctx.update({ status: result.ok ? "refunded" : "refused" }),
  },
});
