// The types of the counter that blocks of the manual import. It never runs.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ total: z.int() }) },
  requests: { add: "total" },
  on: { add() {} },
});
