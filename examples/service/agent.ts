// A meter: it adds up what a customer uses, and charges for it ten seconds later.

import { defineAgent } from "ovid";
import { z } from "zod";

const billingMs = 10_000;

export default defineAgent({
  type: "meter",
  // The messages that it receives and sends.
  protocol: {
    add: z.object({ amount: z.int().min(1).max(1000) }),
    get: z.object({}),
    usage: z.object({ total: z.int(), charged: z.int() }),
  },
  // A request takes effect once, however often it is repeated. A query changes nothing.
  requests: { add: "usage" },
  queries: { get: "usage" },
  timers: ["bill"],
  // Calls to other systems. Their code is in activities.ts, and for tests in stand_in.ts.
  activities: {
    charge: { input: z.object({ amount: z.int() }), output: z.string(), attempts: Infinity },
  },

  // The durable state survives crashes. Only `apply` changes it, one record at a time.
  durable: () => ({ total: 0, billed: 0, charged: 0 }),
  record: z.object({ kind: z.enum(["used", "billed", "charged"]), amount: z.int() }),
  apply(durable, { kind, amount }) {
    if (kind === "used") durable.total += amount;
    else if (kind === "billed") durable.billed += amount;
    else durable.charged += amount;
  },

  // All that a handler does through `ctx` is committed together, before its answer leaves.
  on: {
    add({ durable }, { amount }, ctx) {
      if (durable.billed === durable.total) ctx.setAlarm("bill", ctx.wallNow + billingMs);
      ctx.append({ kind: "used", amount });
      ctx.answer({ type: "usage", total: durable.total, charged: durable.charged });
    },
    get({ durable }, _message, ctx) {
      ctx.answer({ type: "usage", total: durable.total, charged: durable.charged });
    },
  },
  onTimer: {
    bill({ durable }, ctx) {
      const amount = durable.total - durable.billed;
      ctx.append({ kind: "billed", amount });
      ctx.run("charge", { amount });
    },
  },
  onResult: {
    charge(_state, result, ctx, { amount }) {
      if (result.ok) ctx.append({ kind: "charged", amount });
    },
  },
});
