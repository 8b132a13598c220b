// A workflow with an activity and a question on each side of a signal. It runs on the previous release too.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import { tallyProtocol } from "./tally.ts";

export default defineWorkflow({
  type: "job",
  input: z.string(),
  output: z.string(),
  activities: { act: { input: z.string(), output: z.string() } },
  signals: { note: z.object({ text: z.string() }) },
  protocol: tallyProtocol,
  asks: { add: "total" },
  routes: ["tallies"],
  *run(flow, input) {
    const add = { type: "add", key: flow.key, owner: "jobs" } as const;
    const opened = yield* flow.run("act", `open ${flow.key}`);
    const first = yield* flow.ask("tallies", add);
    const { text } = yield* flow.signal("note");
    const second = yield* flow.ask("tallies", add);
    const closed = yield* flow.run("act", `close ${flow.key}`);
    return [input, opened, first.total, text, second.total, closed].join();
  },
});
