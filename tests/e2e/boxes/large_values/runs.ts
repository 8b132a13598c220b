// Passes its input through an activity and a question, and then waits for a signal.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import { protocol } from "./texts.ts";

export default defineWorkflow({
  type: "runs",
  unknownFields: "drop",
  input: z.string(),
  output: z.string(),
  activities: { echo: { input: z.string(), output: z.string() } },
  signals: { end: z.object({ prefix: z.string() }) },
  protocol: { put: protocol.put, content: protocol.content },
  asks: { put: "content" },
  *run(flow, input) {
    const echoed = yield* flow.run("echo", input);
    const { text } = yield* flow.ask("texts", { type: "put", key: flow.key, text: echoed });
    yield* flow.ask("texts", { type: "put", key: `stored ${flow.key}`, text: "yes" });
    const { prefix } = yield* flow.signal("end");
    return text === input ? text.slice(0, prefix.length) : "the text has changed";
  },
});
