// The order of durable questions under faults. Each canary breaks one rule of the host.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import type { WorkRules } from "../../core/host/work_rules.ts";
import { agentId } from "../../core/id.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { withWorkRules } from "../rigs/small_limits.ts";
import { failureOf, runsOf, type Service } from "./service_grid.ts";

const keyed = z.object({ key: z.string() });

/** Numbers its questions to each of two entities. Some time out soon, and some are answered late. */
const desk = defineAgent({
  type: "desk",
  keyedBy: "key",
  protocol: { go: keyed, put: keyed.extend({ by: z.string(), n: z.int() }), ok: z.object({}) },
  requests: { go: "ok", put: "ok" },
  asks: { put: "ok" },
  timers: ["late"],
  durable: z.object({
    asked: z.int().default(0),
    taken: z.array(z.tuple([z.string(), z.int()])).default([]),
  }),
  on: {
    go({ durable: { asked } }, _, ctx) {
      for (let n = asked; n < asked + 4; n++) {
        const to = agentId(ctx.random() < 0.75 ? "shelf" : "desk");
        const question = { type: "put", key: `to ${n % 2}`, by: ctx.key, n } as const;
        ctx.askTo(to, question, ctx.random() < 0.4 ? { timeoutMs: 1 + 30 * ctx.random() } : {});
      }
      ctx.update({ asked: asked + 4 });
      ctx.answer({ type: "ok" });
    },
    put({ durable: { taken } }, { by, n }, ctx) {
      ctx.update({ taken: [...taken, [by, n]] });
      if (n % 3 === 0) ctx.setAlarm("late", ctx.wallNow + 2000, ctx.request);
      else ctx.answer({ type: "ok" });
    },
  },
  onTimer: { late: (_, ctx, request) => ctx.answer({ type: "ok" }, request) },
  onAnswer: { put() {} },
  onTimeout: { put() {} },
});

const shelf = { ...desk, type: "shelf" };

const inOrder = defineInvariant({
  doc: "Each entity has the numbers of each asker in rising order.",
  eventually(view) {
    for (const [key, { taken }] of [...view.entities(desk), ...view.entities(shelf)]) {
      const latest = new Map<string, number>();
      for (const [by, n] of taken) {
        if (n <= (latest.get(by) ?? -1)) return `${key} has ${JSON.stringify(taken)}`;
        latest.set(by, n);
      }
    }
    return true;
  },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

const places = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "two shards": { boxes, shard: { by: "key", into: 2 } },
};

for (const [where, place] of Object.entries(places)) {
  Deno.test(`questions from ${where} take effect in order under faults`, () => {
    assertEquals(failureOf(runsOf({ agents: [desk, shelf], invariant: inOrder, place }, 5)), "");
  });
}

const canaries: Record<string, Partial<WorkRules>> = {
  "a question that awaits no receipt": { awaitsReceipt: () => false, needsFence: () => false },
  "a late copy that no fence refuses": { needsFence: () => false },
};

for (const [what, rules] of Object.entries(canaries)) {
  Deno.test(`canary: ${what} is noticed within 200 seeds`, () => {
    const service: Service = { agents: [withWorkRules(desk, rules), shelf], invariant: inOrder };
    assertMatch(failureOf(runsOf(service, 200)), /after put, which the same entity asked later/);
  });
}
