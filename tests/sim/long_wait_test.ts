// Durable questions beside one that waits for them, under small limits on requests.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { smallLimits, withWorkRules } from "../rigs/small_limits.ts";
import { agentId } from "../../core/id.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { failureOf, runsOf } from "./service_grid.ts";

const keyed = z.object({ key: z.string() });

const later = smallLimits.questionsMax + 1;
const other = agentId("shelf");

/** Each entity asks a question that is answered only after more later ones than a session has room for. */
const desk = defineAgent({
  type: "desk",
  keyedBy: "key",
  protocol: { go: keyed, take: keyed.extend({ waits: z.boolean() }), ok: z.object({}) },
  requests: { go: "ok", take: "ok" },
  asks: { take: "ok" },
  durable: z.object({
    waiting: z.string().optional(),
    asked: z.int().default(0),
    taken: z.int().default(0),
    answered: z.int().default(0),
  }),
  on: {
    go({ durable: { asked } }, { key }, ctx) {
      for (const waits of asked === 0 ? [true, false] : []) {
        ctx.askTo(other, { type: "take", key, waits }, { durable: true });
      }
      ctx.update({ asked: asked || 2 });
      ctx.answer({ type: "ok" });
    },
    take({ durable }, { waits }, ctx) {
      ctx.update({ taken: durable.taken + 1, ...waits && { waiting: ctx.request } });
      if (!waits) ctx.answer({ type: "ok" });
      if (durable.taken > later) ctx.answer({ type: "ok" }, durable.waiting);
    },
  },
  onAnswer: {
    take({ durable: { asked, answered } }, _, ctx, { key }) {
      ctx.update({ answered: answered + 1 });
      if (asked > later) return;
      ctx.update({ asked: asked + 1 });
      ctx.askTo(other, { type: "take", key, waits: false }, { durable: true });
    },
  },
});

const shelf = { ...desk, type: "shelf" };

const invariant = defineInvariant({
  doc: "Each question takes effect once, and is answered.",
  eventually(view) {
    for (const [key, { asked, answered }] of view.entities(desk)) {
      const taken = view.entities(shelf).get(key)?.taken;
      if (taken !== asked || answered !== asked) {
        return `${asked} asked, ${taken} taken, ${answered} answered`;
      }
    }
    return true;
  },
});

for (const isReplicated of [false, true]) {
  const where = isReplicated ? "on three boxes" : "on one box";

  Deno.test(`a long wait ${where} holds up no other question`, () => {
    assertEquals(failureOf(runsOf({ agents: [desk, shelf], invariant, isReplicated }, 8)), "");
  });

  Deno.test(`canary: a session that only its oldest question shrinks ${where} is noticed within 200 seeds`, () => {
    const agents = [desk, withWorkRules(shelf, { ...smallLimits, unconfirmedMax: Infinity })];
    assertMatch(
      failureOf(runsOf({ agents, invariant, isReplicated }, 200)),
      /question take .* gets no answer/,
    );
  });
}
