// An agent with an index, which runs on the latest release and on today's code.

import { defineAgent } from "ovid";
import { z } from "zod";

const ticket = z.object({
  tenant: z.string().default(""),
  status: z.string().default(""),
  rank: z.number().default(0),
  at: z.number().default(0),
  tags: z.array(z.string()).default([]),
  slug: z.string().optional(),
  body: z.string().default(""),
});

export default defineAgent({
  type: "ticket",
  keyedBy: "key",
  protocol: {
    put: z.object({ key: z.string(), ticket }),
    remove: z.object({ key: z.string() }),
    done: z.object({}),
  },
  requests: { put: "done", remove: "done" },
  durable: ticket,
  index: ({ tenant, status, rank, at, tags, slug }) => ({ tenant, status, rank, at, tags, slug }),
  sortable: ["rank", "at"],
  unique: ["slug"],
  on: {
    put(_, { ticket }, ctx) {
      ctx.update(ticket);
      ctx.answer({ type: "done" });
    },
    remove(_state, _message, ctx) {
      ctx.delete();
      ctx.answer({ type: "done" });
    },
  },
});
