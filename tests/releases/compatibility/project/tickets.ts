// Under "compatibility": "0.1", this agent stores a state that contradicts its schema.

import { defineAgent } from "ovid";
import { z } from "zod";

export const parts = {
  type: "tickets",
  protocol: {
    set: z.object({ key: z.string(), to: z.string() }),
    get: z.object({ key: z.string() }),
    is: z.object({ state: z.string(), changes: z.int() }),
  },
  requests: { set: "is" },
  queries: { get: "is" },
  record: z.string(),
  durable: z.object({ state: z.enum(["open"]).default("open"), changes: z.int().default(0) }),
  apply: (durable, to) => void (durable.state = to),
  on: {
    set({ durable }, { to }, ctx) {
      ctx.append(to);
      ctx.update({ changes: durable.changes + 1 });
      ctx.answer({ type: "is", ...durable });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "is", ...durable }),
  },
  // A test adds `version` and `upgrade` here.
};

export default defineAgent({ ...parts, keyedBy: "key" });
