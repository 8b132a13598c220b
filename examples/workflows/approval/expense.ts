// An approval: waits three days for a decision, and pays a minute after a yes.

import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "expense",
  fromClients: ["start", "decide", "status", "result"],
  input: z.object({ cents: z.int() }),
  output: z.string(),
  activities: {
    notify: { input: z.object({ cents: z.int() }), output: z.null() },
    pay: { input: z.object({ cents: z.int() }), output: z.string() },
  },
  signals: { decide: z.object({ approve: z.boolean() }) },
  *run(flow, { cents }) {
    yield* flow.run("notify", { cents }); // returns the output, or throws
    const decision = yield* flow.signal("decide", { timeoutMs: 3 * 24 * 3_600_000 }); // undefined after the timeout
    if (!decision?.approve) return "rejected";
    yield* flow.sleep(60_000);
    return yield* flow.run("pay", { cents });
  },
});
