// The payment provider in simulations. If a payment fails, it tries once more on the next day.

import { defineStandIn } from "ovid/sim";
import agent from "./invoice.ts";

const dayMs = 86_400_000;

export default defineStandIn({
  name: "provider",
  agent,
  callsBack: { invoices: agent },
  state: () => ({ seen: new Set<string>(), collected: new Set<string>() }),
  activities: {
    collect({ seen, collected }, _input, { key: invoice, idempotencyKey, random, callBack }) {
      if (seen.has(idempotencyKey)) return null;
      seen.add(idempotencyKey);
      for (let sequence = 1; sequence <= 2 && !collected.has(invoice); sequence++) {
        const status = random() < 0.5 ? "paid" : "failed";
        if (status === "paid") collected.add(invoice);
        const afterMs = (sequence - 1) * dayMs;
        callBack("invoices", { type: "report", invoice, sequence, status }, { afterMs });
      }
      return null;
    },
  },
});
