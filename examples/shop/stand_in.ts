// The bank in the simulator, which makes it fail before and after it acts, act twice, and answer late.

import { defineStandIn } from "ovid/sim";
import { charge, type Charges } from "./bank.ts";
import order from "./order.ts";

export default defineStandIn({
  name: "bank",
  agent: order,
  state: (): Charges => new Map(),
  activities: {
    charge: (charges, { cents }, { idempotencyKey, key }) =>
      charge(charges, idempotencyKey, key, cents),
  },
});
