// deno-fmt-ignore-file
// An agent with a request, a query, entities, an alarm and an activity, in as few words as the contract allows.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "order",
  keyedBy: "order", // one durable state for each value of this field; ctx.key names it
  protocol: {
    place: z.object({ order: z.string(), cents: z.int() }),
    get: z.object({ order: z.string() }),
    state: z.object({ status: z.string() }),
  },
  requests: { place: "state" }, // each takes effect once, and has this type of answer
  queries: { get: "state" }, // may not change anything, so they cost no record
  activities: { charge: { input: z.object({ cents: z.int() }), output: z.object({ paid: z.boolean() }) } },
  timers: ["overdue"],
  record: z.object({ status: z.string() }),
  durable: () => ({ status: "new" }),
  apply: (durable, { status }) => void (durable.status = status),
  on: {
    place(state, { cents }, ctx) {
      if (state.durable.status === "new") {
        ctx.append({ status: "paying" });
        ctx.run("charge", { cents }); // durable: runs at least once, also after a crash or failover
        ctx.setAlarm("overdue", ctx.wallNow + 15 * 60_000); // a durable timer, at a time of day
      }
      ctx.answer({ type: "state", status: state.durable.status });
    },
    get: (state, _, ctx) => ctx.answer({ type: "state", status: state.durable.status }),
  },
  onResult: {
    charge(_, result, ctx) { // exactly once: { ok: true, value } or { ok: false, error }
      ctx.append({ status: result.ok && result.value.paid ? "paid" : "declined" });
      ctx.clearAlarm("overdue");
    },
  },
  onTimer: { overdue: (_, ctx) => ctx.append({ status: "overdue" }) },
});
