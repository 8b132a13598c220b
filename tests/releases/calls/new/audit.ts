// ../old/audit.ts with a `null` request, whose answer has another type.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });

export default defineAgent({
  type: "audit",
  keyedBy: "key",
  protocol: {
    log: keyed.extend({ line: z.string() }),
    read: keyed,
    lines: z.object({ lines: z.array(z.string()) }),
  },
  requests: { log: null },
  queries: { read: "lines" },
  durable: z.object({ lines: z.array(z.string()).default([]) }),
  on: {
    log: ({ durable }, { line }, ctx) => ctx.update({ lines: [...durable.lines, line] }),
    read: ({ durable }) => durable,
  },
});
