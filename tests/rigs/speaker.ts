// An agent for the tests of activities that emit events and read the state.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import type { Subscribe } from "../../core/messages/events.ts";

const text = z.object({ text: z.string() });

export const speaker = defineAgent({
  type: "speaker",
  keyedBy: "key",
  protocol: {
    write: text.extend({ key: z.string() }),
    go: z.object({ key: z.string() }),
    token: text,
    ended: text,
  },
  activities: {
    speak: { input: z.object({ times: z.int() }), output: z.string(), timeoutMs: 5000 },
  },
  record: text,
  durable: () => ({ texts: [] as string[] }),
  apply: ({ texts }, { text }) => void texts.push(text),
  on: {
    write: (_state, { text }, ctx) => ctx.append({ text }),
    go: (_state, _, ctx) => void ctx.run("speak", { times: 2 }),
  },
  onResult: {
    speak: (_state, result, ctx) =>
      ctx.publish({ type: "ended", text: result.ok ? result.value : result.error }),
  },
});

/** Subscribes to all keys. */
export const subscription: Subscribe = {
  type: "ovid.subscribe",
  session: "",
  number: 1,
  shard: 0,
  shards: 1,
  keys: null,
};
