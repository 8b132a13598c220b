// An agent that publishes whatever it is told, with a count for each key.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });
const counted = z.object({ count: z.int() });

export default defineAgent({
  type: "topic",
  keyedBy: "key",
  protocol: {
    say: keyed.extend({ text: z.string().optional() }),
    get: keyed,
    count: counted,
    said: counted.extend({ key: z.string(), text: z.string() }),
  },
  requests: { say: "count" },
  queries: { get: "count" },
  record: z.null(),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  on: {
    say({ durable }, { key, text = "" }, ctx) {
      ctx.append(null);
      ctx.publish({ type: "said", key, count: durable.count, text });
      ctx.answer({ type: "count", count: durable.count });
    },
    get: ({ durable: { count } }, _, ctx) => ctx.answer({ type: "count", count }),
  },
});
