// ../old/approval.ts with `calls`, and with `accept` in place of its loop.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import stock from "./stock.ts";

export default defineWorkflow({
  type: "approval",
  input: z.int(),
  output: z.string(),
  progress: z.literal("deciding"),
  signals: { decide: z.object({ revision: z.int(), verdict: z.string() }) },
  awaited: ["decide"],
  calls: { stock },
  *run(flow, revision) {
    const { number } = yield* flow.ask("stock", { type: "reserve", key: flow.key });
    flow.progress("deciding");
    const decision = yield* flow.signal("decide", { accept: (each) => each.revision === revision });
    return `${decision.verdict} ${number}`;
  },
});
