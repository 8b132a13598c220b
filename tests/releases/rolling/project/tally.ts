// Entities that count their requests, with an index for lists. It runs on the previous release too.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();

export const tallyProtocol = {
  add: z.object({ key, owner: z.string() }),
  get: z.object({ key }),
  total: z.object({ total: z.int() }),
};

export default defineAgent({
  type: "tally",
  keyedBy: "key",
  protocol: { ...tallyProtocol, added: z.object({ total: z.int() }) },
  requests: { add: "total" },
  queries: { get: "total" },
  durable: z.object({ owner: z.string().default(""), total: z.int().default(0) }),
  index: ({ owner, total }) => ({ owner, total }),
  sortable: ["total"],
  on: {
    add({ durable }, { owner }, ctx) {
      const total = durable.total + 1;
      ctx.update({ owner, total });
      ctx.publish({ type: "added", total });
      ctx.answer({ type: "total", total });
    },
    get: ({ durable: { total } }, _, ctx) => ctx.answer({ type: "total", total }),
  },
});
