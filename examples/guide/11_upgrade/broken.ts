// Version 2 of the till: a sale may come with a tip.

import { defineAgent } from "ovid";
import { z } from "zod";

const versionOne = z.object({ sales: z.int() });
const empty = () => ({ sales: 0, refunds: 0, tips: 0 });
const cashIn = ({ sales, refunds, tips }: ReturnType<typeof empty>) => sales - refunds + tips;

export default defineAgent({
  type: "till",
  doc: "Records sales, tips and refunds, and says how much money it holds.",
  version: 2,
  protocol: {
    sell: z.object({ price: z.int(), tip: z.int().optional() }),
    refund: z.object({ price: z.int() }),
    cash: z.object({ cash: z.int() }),
  },
  record: z.object({ kind: z.enum(["sale", "refund"]), price: z.int(), tip: z.int().optional() }),
  durable: empty,
  upgrade: (old) => ({ ...empty(), ...versionOne.parse(old) }),
  apply(durable, { kind, price, tip = 0 }) {
    if (kind === "sale") durable.sales += price;
    else durable.refunds += price;
    durable.tips += tip;
  },
  on: {
    sell({ durable }, { price, tip = 0 }, ctx) {
      ctx.append({ kind: "sale", price, tip });
      ctx.reply({ type: "cash", cash: cashIn(durable) });
    },
    refund({ durable }, { price }, ctx) {
      ctx.append({ kind: "refund", price });
      ctx.reply({ type: "cash", cash: cashIn(durable) });
    },
  },
});
