// Answers a question with a language model, which may call tools. A crash repeats no turn that has ended.

import { defineWorkflow } from "ovid";
import { z } from "zod";

const call = z.object({ tool: z.string(), argument: z.string() });

export default defineWorkflow({
  type: "assistant",
  strict: true,
  fromClients: ["start", "status", "result"],
  input: z.object({ question: z.string() }),
  output: z.string(),
  protocol: { token: z.object({ text: z.string() }) },
  activities: {
    // It reads the conversation from the run's state.
    model: { input: z.null(), output: z.object({ text: z.string(), calls: z.array(call) }) },
    tool: { input: call, output: z.string() },
  },
  *run(flow) {
    for (let turn = 0; turn < 10; turn++) {
      const { text, calls } = yield* flow.run("model", null);
      if (calls.length === 0) return text;
      for (const each of calls) yield* flow.run("tool", each);
    }
    return "I found no answer in 10 turns.";
  },
});
