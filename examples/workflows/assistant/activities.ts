// Calls the model, and passes its answer on to the run's subscribers as it comes.

import process from "node:process";
import { type Activities, RetryAfterError } from "ovid";
import { type Call, lastNumber, type Message } from "./conversation.ts";
import { callTool } from "./tools.ts";
import type assistant from "./workflow.ts";

const repeatMs = 500;

export default {
  async model(messages, { emit, signal }) {
    const after = lastNumber(messages);
    let text = "";
    // Events are not stored. A page that was reloaded, or has missed one, catches up by this one.
    const timer = setInterval(() => emit({ type: "draft", after, offset: 0, text }), repeatMs);
    try {
      for await (const part of complete(messages, signal)) {
        if (!("token" in part)) return { text, ...part.call && { call: part.call } };
        const offset = text.length;
        text += part.token;
        await emit({ type: "draft", after, offset, text: part.token });
      }
      throw new Error("The model's answer was cut off");
    } finally {
      clearInterval(timer);
    }
  },
  tool: callTool,
} satisfies Activities<typeof assistant>;

/** Streams the model's tokens, and then its tool call, if any. `signal` ends the request. */
async function* complete(
  messages: readonly Message[],
  signal: AbortSignal,
): AsyncGenerator<{ token: string } | { call?: Call }> {
  const url = process.env.MODEL_URL ?? "http://127.0.0.1:5194";
  const response = await fetch(url, { method: "POST", body: JSON.stringify(messages), signal });
  if (!response.ok || !response.body) {
    await response.body?.cancel();
    const problem = `The model answered with status ${response.status}`;
    if (response.status !== 429) throw new Error(problem);
    throw new RetryAfterError(problem, response.headers.get("Retry-After"));
  }
  let rest = "";
  for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line);
  }
}
