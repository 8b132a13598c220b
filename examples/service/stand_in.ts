// The payment provider in tests. The simulator makes it fail, act twice, and answer late.

import { defineStandIn } from "ovid/sim";
import agent from "./agent.ts";

export default defineStandIn({
  name: "provider",
  agent,
  // The amount of each charge, by its idempotency key.
  state: () => new Map<string, number>(),
  activities: {
    charge(charges, { amount }, { idempotencyKey }) {
      charges.set(idempotencyKey, amount);
      return `receipt-${idempotencyKey}`;
    },
  },
});
