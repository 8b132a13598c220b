// Plays the model and the tools in simulations and tests.

import { defineStandIn } from "ovid/sim";
import { lastNumber } from "./conversation.ts";
import { replyTo } from "./mock_model.ts";
import { callTool } from "./tools.ts";
import assistant from "./workflow.ts";

export default defineStandIn({
  name: "model",
  agent: assistant,
  state: () => null,
  activities: {
    model(_model, messages, { emit }) {
      const reply = replyTo(messages);
      emit({ type: "draft", after: lastNumber(messages), offset: 0, text: reply.text });
      return reply;
    },
    tool: (_model, call) => callTool(call),
  },
});
