// The counters as a user would write them for a gateway: an entity for each, like a virtual object of Restate.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  keyedBy: "key",
  protocol: {
    add: z.object({ key: z.string() }),
    total: z.object({ total: z.int() }),
  },
  requests: { add: "total" },
  record: z.object({}),
  durable: () => ({ total: 0 }),
  apply: (durable) => void durable.total++,
  on: {
    add(state, _, ctx) {
      ctx.append({});
      ctx.answer({ type: "total", total: state.durable.total });
    },
  },
});
