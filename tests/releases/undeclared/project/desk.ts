// Answers questions, at once or by an alarm. Its tickets count them, so that one that is served twice shows.

import { defineAgent } from "ovid";
import { z } from "zod";
import { deskProtocol, withExtra } from "./parts.ts";
import { unblockedAt } from "./times.ts";

export default defineAgent({
  type: "desk",
  keyedBy: "key",
  protocol: deskProtocol,
  requests: { claim: "claimed" },
  timers: ["answer"],
  durable: z.object({ ticket: z.int().default(0), request: z.string().default("") }),
  on: {
    claim({ durable }, { isSlow }, ctx) {
      ctx.update({ ticket: durable.ticket + 1, request: ctx.request });
      if (isSlow) ctx.setAlarm("answer", unblockedAt);
      else ctx.answer(withExtra({ type: "claimed", ticket: durable.ticket } as const, "answer"));
    },
  },
  onTimer: {
    answer: ({ durable: { ticket, request } }, ctx) =>
      ctx.answer({ type: "claimed", ticket }, request),
  },
});
