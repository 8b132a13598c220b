// A customer's endpoint for webhooks. Each endpoint has its own queue, so a dead one delays no other.

import { defineAgent } from "ovid";
import { z } from "zod";

/** How many events an endpoint may have waiting. It refuses further ones. */
export const backlogMax = 1000;

export default defineAgent({
  type: "endpoint",
  keyedBy: "endpoint",
  protocol: {
    configure: z.object({ endpoint: z.string(), url: z.url({ protocol: /^https?$/ }).nullable() }),
    notify: z.object({ endpoint: z.string(), event: z.json() }),
    done: z.object({ ok: z.boolean() }),
  },
  requests: { configure: "done", notify: "done" },
  activities: {
    post: {
      input: z.json(),
      output: z.null(),
      queue: { by: (_event, endpoint) => endpoint },
      // An endpoint that never answers takes up one of these places, until its timeout.
      concurrency: 1000,
      timeoutMs: 10_000,
    },
  },
  durable: z.object({ url: z.string().nullable().default(null), backlog: z.int().default(0) }),
  on: {
    configure(_, { url }, ctx) {
      ctx.update({ url });
      return { ok: true };
    },
    notify({ durable: { url, backlog } }, { event }, ctx) {
      const ok = url !== null && backlog < backlogMax;
      if (ok) {
        ctx.update({ backlog: backlog + 1 });
        ctx.run("post", event);
      }
      return { ok };
    },
  },
  onResult: {
    post: ({ durable }, _, ctx) => ctx.update({ backlog: durable.backlog - 1 }),
  },
});
