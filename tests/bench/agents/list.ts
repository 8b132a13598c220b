// The service of the outages: a list for each key. An item names both its write and the run of
// the handler, so a write that was shown, lost and made again leaves a different item.

import { appendFileSync } from "node:fs";
import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();
const items = z.array(z.string());

export default defineAgent({
  type: "list",
  keyedBy: "key",
  protocol: {
    append: z.object({ key, value: z.int(), padding: z.string() }),
    remove: z.object({ key }),
    compute: z.object({ key, ms: z.number() }),
    read: z.object({ key }),
    changed: z.object({ before: items, after: items }),
    found: z.object({ items }),
  },
  requests: { append: "changed", remove: "changed", compute: "found" },
  queries: { read: "found" },
  durable: z.object({ items: items.default([]), padding: z.string().default("") }),
  index: ({ items }) => ({ items: items.join() }),
  on: {
    append({ durable }, { value, padding }, ctx) {
      const before = [...durable.items];
      const after = [...before, `${value}@${ctx.random().toString(36).slice(2, 7)}`];
      ctx.update({ items: after, padding });
      ctx.answer({ type: "changed", before, after });
    },
    remove({ durable }, _, ctx) {
      ctx.answer({ type: "changed", before: [...durable.items], after: [] });
      ctx.delete();
    },
    compute({ durable }, { ms }, ctx) {
      // The file also counts the runs that never commit.
      appendFileSync("handler_runs", ".");
      const endAt = performance.now() + ms;
      while (performance.now() < endAt);
      ctx.update({ items: [...durable.items, "computed"] });
      ctx.answer({ type: "found", items: [...durable.items] });
    },
    read: ({ durable }, _, ctx) => ctx.answer({ type: "found", items: [...durable.items] }),
  },
});
