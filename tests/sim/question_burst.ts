// A service whose requests each begin a burst of durable questions, of which some are answered late.
// Each goes to another entity, so that none waits for the one before it.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { fewQuestions } from "../../core/messages/loss_detector.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import type { Service } from "./service_grid.ts";

const keyed = z.object({ key: z.string() });
const burst = 2 * fewQuestions;

const desk = defineAgent({
  type: "desk",
  keyedBy: "key",
  protocol: { go: keyed, take: keyed.extend({ n: z.int() }), ok: z.object({}) },
  requests: { go: "ok", take: "ok" },
  asks: { take: "ok" },
  timers: ["late"],
  durable: z.object({
    asked: z.int().default(0),
    taken: z.int().default(0),
    answered: z.int().default(0),
  }),
  on: {
    go({ durable: { asked } }, { key }, ctx) {
      for (let n = asked; n < burst; n++) {
        ctx.askTo(agentId("shelf"), { type: "take", key: `${key} ${n}`, n }, { durable: true });
      }
      ctx.update({ asked: burst });
      ctx.answer({ type: "ok" });
    },
    take({ durable: { taken } }, { n }, ctx) {
      ctx.update({ taken: taken + 1 });
      if (n % 3 === 0) ctx.setAlarm("late", ctx.wallNow + 300, ctx.request);
      else ctx.answer({ type: "ok" });
    },
  },
  onTimer: { late: (_, ctx, request) => ctx.answer({ type: "ok" }, request) },
  onAnswer: { take: ({ durable: { answered } }, _, ctx) => ctx.update({ answered: answered + 1 }) },
});

const shelf = { ...desk, type: "shelf" };

const invariant = defineInvariant({
  doc: "Each question takes effect once, and is answered.",
  eventually(view) {
    for (const [key, { asked, answered }] of view.entities(desk)) {
      const shelves = view.entities(shelf);
      const taken = Array.from({ length: asked }, (_, n) => shelves.get(`${key} ${n}`)?.taken);
      if (taken.some((count) => count !== 1) || answered !== asked) {
        return `${asked} asked, ${taken} taken, ${answered} answered`;
      }
    }
    return true;
  },
});

export const questionBurst: Service = { agents: [desk, shelf], invariant };
