// The agent of repair_test.ts: an order whose charge is tried again only when an operator says so.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    place: z.object({ order: z.string(), customer: z.string() }),
    placed: z.object({}),
  },
  requests: { place: "placed" },
  fromClients: ["place"],
  activities: {
    charge: {
      input: z.string(),
      output: z.string(),
      attempts: Infinity,
      retryMs: 3_600_000,
      retryMsMax: 3_600_000,
    },
  },
  timers: ["remind"],
  record: z.object({ status: z.string(), customer: z.string().optional() }),
  durable: () => ({ status: "new", customer: "" }),
  apply: (durable, record) => void Object.assign(durable, record),
  index: ({ status, customer }) => ({ status, customer }),
  on: {
    place(_, { customer }, ctx) {
      ctx.append({ status: "placed", customer });
      ctx.run("charge", customer);
      ctx.setAlarm("remind", ctx.wallNow + 86_400_000);
      ctx.answer({ type: "placed" });
    },
  },
  onResult: {
    charge(_, result, ctx) {
      if (result.ok && result.value === "odd") throw new Error("an odd receipt");
      ctx.append({ status: result.ok ? result.value : "unpaid" });
    },
  },
  onTimer: { remind() {} },
});
