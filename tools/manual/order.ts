// The types of the order that blocks of the manual import. It never runs.

import { defineAgent } from "ovid";
import { z } from "zod";

const order = z.string();

export const parts = {
  protocol: {
    place: z.object({ order, units: z.int() }),
    pay: z.object({ order }),
    get: z.object({ order }),
    state: z.object({ cents: z.int(), paid: z.int() }),
    changed: z.object({ order, status: z.string() }),
  },
};

export default defineAgent({
  ...parts,
  type: "order",
  keyedBy: "order",
  requests: { place: "state", pay: "state" },
  queries: { get: "state" },
  activities: {
    charge: { input: z.object({ cents: z.int() }), output: z.object({ receipt: z.string() }) },
  },
  durable: z.object({ customer: z.string().default(""), at: z.int().default(0) }),
  index: ({ customer, at }) => ({ customer, at }),
  sortable: ["at"],
  on: { place() {}, pay() {}, get() {} },
  onResult: { charge() {} },
});
