// A service that begins an activity, a durable question and an alarm. The handler of each stores
// what it is told of the work, as JSON.

import { defineAgent } from "ovid";
import { z } from "zod";
import { act, deskProtocol, withExtra } from "./parts.ts";
import { unblockedAt } from "./times.ts";

const key = z.string();
const seen = z.object({ seen: z.array(z.string()).default([]) });

export default defineAgent({
  type: "order",
  keyedBy: "key",
  protocol: { ...deskProtocol, place: z.object({ key }), read: z.object({ key }), seen },
  requests: { place: "seen" },
  queries: { read: "seen" },
  asks: { claim: "claimed" },
  routes: ["desk"],
  activities: { act },
  timers: ["remind"],
  durable: seen,
  on: {
    place(_, { key }, ctx) {
      ctx.run("act", withExtra({ name: "slow charge", details: withExtra({}, "nested") }, "input"));
      const claim = withExtra({ type: "claim", key, isSlow: true } as const, "question");
      ctx.ask("desk", claim, { durable: true });
      ctx.setAlarm("remind", unblockedAt, "once");
      ctx.answer({ type: "seen", seen: [] });
    },
    read: ({ durable: { seen } }, _, ctx) => ctx.answer({ type: "seen", seen }),
  },
  onResult: {
    act: ({ durable }, { ok }, ctx, input) =>
      ctx.update({ seen: [...durable.seen, JSON.stringify({ ok, input })] }),
  },
  onAnswer: {
    claim: ({ durable }, [answer], ctx, question) =>
      ctx.update({ seen: [...durable.seen, JSON.stringify({ ticket: answer?.ticket, question })] }),
  },
  onTimer: {
    remind: ({ durable }, ctx, alarm) =>
      ctx.update({ seen: [...durable.seen, JSON.stringify({ alarm })] }),
  },
});
