// A customer's endpoint for webhooks. Each endpoint has its own queue, so a dead one delays no other.

import { defineAgent } from "ovid";
import { z } from "zod";

/** How many events an endpoint may have waiting. It refuses further ones. */
export const backlogMax = 1000;

const outcome = z.object({ ok: z.boolean() });

export default defineAgent({
  type: "endpoint",
  keyedBy: "endpoint",
  requests: {
    configure: {
      input: z.object({ endpoint: z.string(), url: z.url({ protocol: /^https?$/ }).nullable() }),
      output: outcome,
    },
    notify: { input: z.object({ endpoint: z.string(), event: z.json() }), output: outcome },
  },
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
