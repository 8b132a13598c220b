// Entities with a sorted index. Shards allow no unique field, so products.ts adds that.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();
const fields = { code: z.string(), price: z.number().nullable(), tags: z.array(z.string()) };

export const parts = {
  keyedBy: "key",
  protocol: { put: z.object({ key, ...fields }), drop: z.object({ key }), ok: z.object({}) },
  requests: { put: "ok", drop: "ok" },
  durable: z.object(fields).partial(),
} as const;

export default defineAgent({
  ...parts,
  type: "offer",
  index: ({ code, price, tags }) => ({ code, price, tags }),
  sortable: ["code", "price"],
  on: {
    put(_, { code, price, tags }, ctx) {
      ctx.update({ code, price, tags });
      ctx.answer({ type: "ok" });
    },
    drop(_, __, ctx) {
      ctx.delete();
      ctx.answer({ type: "ok" });
    },
  },
});
