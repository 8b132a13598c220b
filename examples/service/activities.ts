// What the agent does in the real world: ordinary async code, which may use any package.

import type { Activities } from "ovid";
import type agent from "./agent.ts";

export default {
  // Call your payment provider here. This may run more than once, so pass idempotencyKey on.
  charge({ amount }, { key: customer, idempotencyKey }) {
    console.log(`charging ${JSON.stringify(customer)} for ${amount} units`);
    return Promise.resolve(`receipt-${idempotencyKey}`);
  },
} satisfies Activities<typeof agent>;
