// The workflow as it is before the upgrade, since the previous release cannot load one that lists.

import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "report",
  input: z.object({}),
  output: z.int(),
  *run(flow) {
    yield* flow.sleep(1);
    return 0;
  },
});
