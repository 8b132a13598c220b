// Answers the questions of runs. Its tickets count the questions, so that one that is served twice shows.

import { defineAgent } from "ovid";
import { z } from "zod";
import { unblockedAt } from "./deploy.ts";

export const deskProtocol = {
  claim: z.object({ key: z.string(), isSlow: z.boolean() }),
  claimed: z.object({ ticket: z.int() }),
};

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
      else ctx.answer({ type: "claimed", ticket: durable.ticket });
    },
  },
  onTimer: {
    answer: ({ durable: { ticket, request } }, ctx) =>
      ctx.answer({ type: "claimed", ticket }, request),
  },
});
