// A meter: it adds up what each customer uses, and charges for it ten seconds later.

import { defineAgent } from "ovid";
import { z } from "zod";

const billingMs = 10_000;
const customer = z.string().min(1).max(100);
const usage = z.object({ total: z.int(), charged: z.int() });

export default defineAgent({
  type: "meter",
  keyedBy: "customer", // Each customer has a state of its own, which this field of a message picks.
  // A request takes effect once, however often it is repeated. A query changes nothing.
  requests: {
    add: { input: z.object({ customer, amount: z.int().min(1).max(1000) }), output: usage },
  },
  queries: { get: { input: z.object({ customer }), output: usage } },
  timers: ["bill"],
  // Calls to other systems, which are retried until they succeed.
  // Their code is in activities.ts, and for tests in stand_in.ts.
  activities: {
    charge: { input: z.object({ amount: z.int() }), output: z.string() },
  },

  // The durable state survives crashes. It begins with these defaults, and `ctx.update` changes it.
  durable: z.object({
    total: z.int().default(0),
    billed: z.int().default(0),
    charged: z.int().default(0),
  }),
  // The fields by which clients list customers, and those by which they can order them.
  index: ({ total, charged }) => ({ total, owes: charged < total }),
  sortable: ["total"],

  // A handler returns its answer. All that it does through `ctx` is committed together, before that leaves.
  on: {
    add({ durable }, { amount }, ctx) {
      if (durable.billed === durable.total) ctx.setAlarm("bill", ctx.wallNow + billingMs);
      ctx.update({ total: durable.total + amount });
      return { total: durable.total, charged: durable.charged };
    },
    get: ({ durable }) => ({ total: durable.total, charged: durable.charged }),
  },
  onTimer: {
    bill({ durable }, ctx) {
      const amount = durable.total - durable.billed;
      ctx.update({ billed: durable.total });
      ctx.run("charge", { amount });
    },
  },
  onResult: {
    charge({ durable }, result, ctx, { amount }) {
      if (result.ok) ctx.update({ charged: durable.charged + amount });
    },
  },
});
