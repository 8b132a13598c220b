// The types of the order that blocks of the manual import. It never runs.

import { defineAgent } from "ovid";
import { z } from "zod";

const order = z.string();
const state = z.object({ cents: z.int(), paid: z.int() });

export const parts = {
  protocol: { changed: z.object({ order, status: z.string() }) },
  requests: {
    place: { input: z.object({ order, units: z.int() }), output: state },
    pay: { input: z.object({ order }), output: state },
  },
  queries: { get: { input: z.object({ order }), output: state } },
};

export default defineAgent({
  ...parts,
  type: "order",
  keyedBy: "order",
  activities: {
    charge: { input: z.object({ cents: z.int() }), output: z.object({ receipt: z.string() }) },
  },
  durable: z.object({ customer: z.string().default(""), at: z.int().default(0) }),
  index: ({ customer, at }) => ({ customer, at }),
  sortable: ["at"],
  on: { place() {}, pay() {}, get() {} },
  onResult: { charge() {} },
});
