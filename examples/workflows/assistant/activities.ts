// Calls the model, and passes its tokens on to the run's subscribers as they come.

import process from "node:process";
import type { Activities } from "ovid";
import { type Call, callTool, messagesOf } from "./conversation.ts";
import type assistant from "./workflow.ts";

export default {
  async model(_input, { emit, state, signal }) {
    const url = process.env.MODEL_URL ?? "http://127.0.0.1:5194";
    const body = JSON.stringify(messagesOf(await state()));
    const response = await fetch(url, { method: "POST", body, signal });
    if (!response.ok || !response.body) throw new Error(`The model says ${response.status}`);
    let text = "";
    let rest = "";
    for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
      const lines = (rest + chunk).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        const part: { token: string } | { calls: Call[] } = JSON.parse(line);
        if ("calls" in part) return { text, calls: part.calls };
        text += part.token;
        await emit({ type: "token", text: part.token });
      }
    }
    throw new Error("The model's answer was cut off");
  },
  tool: callTool,
} satisfies Activities<typeof assistant>;
