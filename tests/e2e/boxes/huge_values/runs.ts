// Hands one of values.ts to Ovid, in the place that its input names.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import { values } from "./values.ts";

/** The number of the newest run. Replays of earlier runs end at once, and so delay no later one. */
let newest = 0;

export default defineWorkflow({
  type: "runs",
  input: z.any(),
  output: z.any(),
  progress: z.any(),
  activities: {
    take: { input: z.any(), output: z.any() },
    give: { input: z.string(), output: z.any(), attempts: 1 },
  },
  protocol: {
    take: z.object({ key: z.string(), value: z.any().optional() }),
    done: z.object({ value: z.any().optional() }),
  },
  asks: { take: "done" },
  children: { runs: { input: z.any(), output: z.any() } },
  *run(flow, { place, name, number }) {
    newest = Math.max(newest, number);
    if (number < newest) return null;
    const value = values[name]();
    if (place === "output") return value;
    if (place === "error") throw new Error(value);
    if (place === "input") yield* flow.run("take", value);
    if (place === "result") yield* flow.run("give", name);
    if (place === "question") yield* flow.ask("peer", { type: "take", key: "k", value });
    if (place === "event") yield* flow.publish({ type: "done", value });
    if (place === "progress") yield* flow.progress(value);
    if (place === "child") yield* flow.child("runs", value);
    if (place === "childKey") yield* flow.child("runs", {}, { key: value });
    if (place === "restart") yield* flow.restart(value);
    return null;
  },
});
