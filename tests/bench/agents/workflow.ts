// The workflow that is measured. Its three steps only add one, so nearly all of the cost is Ovid's.

import { defineWorkflow } from "ovid";
import { z } from "zod";

const number = z.object({ n: z.int() });

export default defineWorkflow({
  type: "flow",
  input: number,
  output: z.int(),
  activities: { step: { input: number, output: number } },
  *run(flow, { n }) {
    for (let i = 0; i < 3; i++) ({ n } = yield* flow.run("step", { n }));
    return n;
  },
});
