// These play a model, a ticket system and a mailer. Yours would call them, and pass on the `idempotencyKey`.

import { setTimeout as sleep } from "node:timers/promises";
import type { Activities } from "ovid";
import type assistant from "./assistant.ts";
import type digest from "./digest.ts";

export default {
  async model(chat, { emit, signal }) {
    const { role, text: last = "" } = chat.at(-1) ?? {};
    const tool = (["ticket", "search"] as const).find((name) => last.includes(name));
    if (role === "user" && tool) return { text: "", call: { tool, argument: last.slice(-100) } };
    const result = role === "tool" ? `The tool says: ${last}.` : "I have used no tool.";
    const text = `${result} A real model would now go on, word by word, for quite a while.`;
    for (const word of text.split(/(?= )/)) {
      await emit({ type: "token", text: word });
      await sleep(200, undefined, { signal });
    }
    return { text };
  },
  ticket: (_title, { idempotencyKey }) => `T-${idempotencyKey.slice(-6)}`,
  mail({ unread }) {
    console.error(`A digest of ${unread} messages`);
    return null;
  },
} satisfies Activities<typeof assistant> & Activities<typeof digest>;
