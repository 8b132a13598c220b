// Keeps the lines that are logged for each key.

import { defineAgent } from "ovid";
import { z } from "zod";
import { auditProtocol, keyed } from "./protocol.ts";

export default defineAgent({
  type: "audit",
  keyedBy: "key",
  strict: true,
  protocol: { ...auditProtocol, read: keyed, lines: z.object({ lines: z.array(z.string()) }) },
  requests: { log: "ok" },
  queries: { read: "lines" },
  durable: z.object({ lines: z.array(z.string()).default([]) }),
  on: {
    log({ durable }, { line }, ctx) {
      ctx.update({ lines: [...durable.lines, line] });
      ctx.answer({ type: "ok" });
    },
    read: ({ durable: { lines } }, _, ctx) => ctx.answer({ type: "lines", lines }),
  },
});
