// Version 1 of a till, as it runs today: it takes money in, and gives some back.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "till",
  doc: "Records sales and refunds, and says how much money it holds.",
  protocol: {
    sell: z.object({ price: z.int() }),
    refund: z.object({ price: z.int() }),
    cash: z.object({ cash: z.int() }),
  },
  record: z.object({ kind: z.enum(["sale", "refund"]), price: z.int() }),
  durable: () => ({ sales: 0, refunds: 0 }),
  apply(durable, { kind, price }) {
    if (kind === "sale") durable.sales += price;
    else durable.refunds += price;
  },
  on: {
    sell({ durable }, { price }, ctx) {
      ctx.append({ kind: "sale", price });
      ctx.reply({ type: "cash", cash: durable.sales - durable.refunds });
    },
    refund({ durable }, { price }, ctx) {
      ctx.append({ kind: "refund", price });
      ctx.reply({ type: "cash", cash: durable.sales - durable.refunds });
    },
  },
});
