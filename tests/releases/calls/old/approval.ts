// Reserves, and then waits for a decision on the revision that is its input.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import { stockProtocol } from "./protocol.ts";

export default defineWorkflow({
  type: "approval",
  input: z.int(),
  output: z.string(),
  progress: z.literal("deciding"),
  signals: { decide: z.object({ revision: z.int(), verdict: z.string() }) },
  protocol: stockProtocol,
  asks: { reserve: "reserved" },
  *run(flow, revision) {
    const { number } = yield* flow.ask("stock", { type: "reserve", key: flow.key });
    flow.progress("deciding");
    let decision = yield* flow.signal("decide");
    while (decision.revision !== revision) decision = yield* flow.signal("decide");
    return `${decision.verdict} ${number}`;
  },
});
