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
  awaited: ["decide"],
  *run(flow, { cents }) {
    // The wait begins with the mail, since a decision may come before the activity has returned.
    const [decision] = yield* flow.all([
      flow.signal("decide", { timeoutMs: 3 * 24 * 3_600_000 }), // undefined after the timeout
      flow.run("notify", { cents }),
    ]);
    if (!decision?.approve) return "rejected";
    yield* flow.sleep(60_000);
    return yield* flow.run("pay", { cents });
  },
});
