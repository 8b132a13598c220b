// The types of the counter that blocks of the manual import. It never runs.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  requests: {
    add: { input: z.object({ amount: z.int() }), output: z.object({ total: z.int() }) },
  },
  on: { add() {} },
});
