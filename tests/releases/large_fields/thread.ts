// An entity with a long array, in code that runs on the previous release too.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();

export default defineAgent({
  type: "thread",
  keyedBy: "key",
  protocol: {
    add: z.object({ key, count: z.int() }),
    ids: z.object({ ids: z.array(z.int()) }),
  },
  requests: { add: "ids" },
  durable: z.object({ items: z.array(z.object({ id: z.int() })).default([]) }),
  on: {
    add({ durable }, { count }, ctx) {
      const added = Array.from({ length: count }, (_, at) => ({ id: durable.items.length + at }));
      ctx.update({ items: [...durable.items, ...added] });
      ctx.answer({ type: "ids", ids: durable.items.map(({ id }) => id) });
    },
  },
});
