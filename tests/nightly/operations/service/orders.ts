// A workflow that waits for a signal, so that its runs stay open across operations.

import { defineWorkflow } from "ovid";
import { z } from "zod";

const account = z.string();

export default defineWorkflow({
  type: "order",
  unknownFields: "drop",
  input: z.object({ account }),
  output: z.string(),
  protocol: {
    credit: z.object({ account, mark: z.string() }),
    done: z.object({ receipt: z.int() }),
  },
  asks: { credit: "done" },
  routes: ["accounts"],
  signals: { ship: z.object({}) },
  *run(flow, { account }) {
    yield* flow.ask("accounts", { type: "credit", account, mark: `ordered:${flow.key}` });
    yield* flow.signal("ship");
    yield* flow.sleep(500);
    yield* flow.ask("accounts", { type: "credit", account, mark: `shipped:${flow.key}` });
    return flow.key;
  },
});
