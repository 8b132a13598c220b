// Runs an activity after each kind of wait.

import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "flow",
  unknownFields: "drop",
  input: z.string(),
  output: z.null(),
  protocol: { pay: z.object({ key: z.string() }), paid: z.object({}) },
  asks: { pay: "paid" },
  activities: { call: { input: z.string(), output: z.null() } },
  signals: { go: z.object({}) },
  *run(flow, key) {
    yield* flow.sleep(10);
    yield* flow.run("call", "slept");
    yield* flow.signal("go");
    yield* flow.ask("next", { type: "pay", key });
    return yield* flow.run("call", "client");
  },
});
