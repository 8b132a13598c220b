// A workflow that takes the shape that its input names, for `bench work`.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import workflow from "./workflow.ts";

const number = z.object({ n: z.int() });

export default defineWorkflow({
  type: "shapes",
  input: z.object({ shape: z.enum(["signal", "child", "sequence", "parallel"]), n: z.int() }),
  output: z.int(),
  activities: { step: { input: number, output: number } },
  signals: { go: number },
  children: { flows: workflow },
  *run(flow, { shape, n: length }) {
    if (shape === "signal") return (yield* flow.signal("go")).n;
    if (shape === "child") return yield* flow.child("flows", { n: length });
    if (shape === "parallel") {
      const results = yield* flow.all(Array.from({ length }, (_, n) => flow.run("step", { n })));
      return results.at(-1)?.n ?? 0;
    }
    let n = 0;
    while (n < length) ({ n } = yield* flow.run("step", { n }));
    return n;
  },
});
