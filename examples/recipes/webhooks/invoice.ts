// An invoice that a payment provider collects. The provider reports each step by a webhook, which
// may arrive late, twice, or after a newer one.

import { defineAgent } from "ovid";
import { z } from "zod";

const invoice = z.string().min(1).max(100);
const cents = z.int().min(1);
const status = z.enum(["draft", "open", "failed", "paid"]);

/** The body of a webhook. The provider numbers the events of each invoice from 1. */
export const report = z.object({
  invoice,
  sequence: z.int().min(1),
  status: status.extract(["failed", "paid"]),
});

const state = z.object({ status });

export default defineAgent({
  type: "invoice",
  keyedBy: "invoice",
  requests: {
    issue: { input: z.object({ invoice, cents }), output: state },
    report: { input: report, output: state },
  },
  queries: { get: { input: z.object({ invoice }), output: state } },
  activities: { collect: { input: z.object({ cents }), output: z.null() } },
  durable: z.object({ status: status.default("draft"), sequence: z.int().default(0) }),
  on: {
    issue({ durable }, { cents }, ctx) {
      if (durable.status === "draft") {
        ctx.update({ status: "open" });
        ctx.run("collect", { cents });
      }
      return { status: durable.status };
    },
    report({ durable }, { sequence, status }, ctx) {
      if (sequence > durable.sequence) ctx.update({ sequence, status });
      return { status: durable.status };
    },
    get: ({ durable }) => ({ status: durable.status }),
  },
  onResult: {
    // A webhook may arrive before this result, so the result must not set the status.
    collect() {},
  },
});
