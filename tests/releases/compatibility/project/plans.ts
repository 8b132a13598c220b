// A plan of four months, written for the rules of format 4: a restart runs no `finally` block.

import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "plans",
  input: z.int(),
  output: z.int(),
  signals: { due: z.object({}), closed: z.object({}) },
  *run(flow, month) {
    try {
      yield* flow.signal("due");
      return month < 4 ? yield* flow.restart(month + 1) : month;
    } finally {
      yield* flow.signal("closed");
    }
  },
});
