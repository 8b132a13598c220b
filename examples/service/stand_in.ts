// The payment provider in tests. The simulator makes it fail, act twice, and answer late.

import { defineStandIn } from "ovid/sim";
import agent from "./agent.ts";

export default defineStandIn({
  name: "provider",
  agent,
  // Each charge, by its idempotency key.
  state: () => new Map<string, { customer: string | undefined; amount: number }>(),
  activities: {
    charge(charges, { amount }, { key: customer, idempotencyKey }) {
      charges.set(idempotencyKey, { customer, amount });
      return `receipt-${idempotencyKey}`;
    },
  },
});
