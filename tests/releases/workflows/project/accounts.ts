// Entities with nested values and an index. Each deploy changes a default, which shows whether it was stored or implied.

import { defineAgent } from "ovid";
import { z } from "zod";
import { deploy } from "./deploy.ts";

const key = z.string();
const line = z.object({
  // Stored values have been transformed, and a second transform would show.
  cents: z.int().transform((euros) => euros * 100),
  count: z.int().default(deploy),
});

export default defineAgent({
  type: "account",
  keyedBy: "key",
  protocol: {
    open: z.object({ key, city: z.string() }),
    move: z.object({ key, city: z.string() }),
    close: z.object({ key }),
    read: z.object({ key }),
    state: z.object({ state: z.unknown() }),
    ok: z.object({}),
  },
  requests: { open: "ok", move: "ok", close: "ok" },
  queries: { read: "state" },
  durable: z.object({
    // The rule becomes stricter than a stored value.
    address: z.object({ city: z.string().max(deploy === 1 ? 20 : 4) }).optional(),
    lines: z.array(line).default([]),
    visits: z.map(z.string(), z.object({ at: z.date(), tags: z.set(z.string()) })).optional(),
    ...deploy > 1 && { plan: z.string().default(`plan ${deploy}`) },
  }),
  index: ({ address, lines }) => ({ city: address?.city ?? null, lines: lines.length }),
  on: {
    open(_, { city }, ctx) {
      const visits = new Map([["first", { at: new Date(7), tags: new Set(["é", "\n"]) }]]);
      ctx.update({ address: { city }, lines: [{ cents: 5 }] as never, visits });
      ctx.answer({ type: "ok" });
    },
    move(_, { city }, ctx) {
      ctx.update({ address: { city } });
      ctx.clear("visits");
      ctx.answer({ type: "ok" });
    },
    close(_, __, ctx) {
      ctx.delete();
      ctx.answer({ type: "ok" });
    },
    read({ durable }, _, ctx) {
      const visits = Array.from(
        durable.visits ?? [],
        ([name, { at, tags }]) => [name, at.getTime(), tags.size, ...tags],
      );
      ctx.answer({ type: "state", state: { ...durable, visits } });
    },
  },
});
