// Entities with `apply` beside their schema. Version 2 only adds a field, which is all that 0.1.0 allows them.

import { defineAgent } from "ovid";
import { z } from "zod";
import { deploy } from "./deploy.ts";

const key = z.string();

export default defineAgent({
  type: "cart",
  keyedBy: "key",
  version: Math.min(deploy, 2),
  protocol: {
    add: z.object({ key, item: z.string() }),
    replace: z.object({ key, item: z.string() }),
    read: z.object({ key }),
    state: z.object({ state: z.unknown() }),
  },
  requests: { add: "state", replace: "state" },
  queries: { read: "state" },
  durable: z.object({
    items: z.array(z.string()).default([]),
    added: z.int().default(0),
    ...deploy > 1 && { isGift: z.boolean().default(false) },
  }),
  record: z.object({ item: z.string() }),
  apply(durable, { item }) {
    durable.items.push(item);
    durable.added++;
  },
  upgrade: (old) => z.object({ items: z.array(z.string()), added: z.int() }).parse(old),
  on: {
    add({ durable }, { item }, ctx) {
      ctx.append({ item });
      ctx.answer({ type: "state", state: durable });
    },
    replace({ durable }, { item }, ctx) {
      ctx.update({ items: [item] });
      ctx.answer({ type: "state", state: durable });
    },
    read: ({ durable }, _, ctx) => ctx.answer({ type: "state", state: durable }),
  },
});
