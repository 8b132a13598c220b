// The types of the stock that blocks of the manual import. It never runs.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "stock",
  keyedBy: "item",
  protocol: {},
  durable: z.object({ orders: z.array(z.string()).default([]) }),
  on: {},
});
