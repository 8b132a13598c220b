// The simulator catches a host that lets work from before a deletion change what has the key.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { type WorkRules, workRules } from "../../core/host/work_rules.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { verySlow } from "../rigs/slow.ts";
import { withWorkRules } from "../rigs/small_limits.ts";
import { failureOf, runsOf, type Service } from "./service_grid.ts";

const messages = { go: z.object({ key: z.string() }), ok: z.object({}) };

const stock = defineAgent({
  type: "stock",
  protocol: messages,
  requests: { go: "ok" },
  on: { go: (_state, _message, ctx) => ctx.answer({ type: "ok" }) },
});

/** Each second request deletes the cart. Each charge is followed by a question. */
const cart = defineAgent({
  type: "cart",
  keyedBy: "key",
  protocol: messages,
  requests: { go: "ok" },
  asks: { go: "ok" },
  timers: ["remind"],
  activities: { charge: { input: z.null(), output: z.null() } },
  durable: z.object({ isOpen: z.boolean().default(false), count: z.int().default(0) }),
  on: {
    go({ durable }, _, ctx) {
      ctx.answer({ type: "ok" });
      ctx.run("charge", null);
      if (durable.isOpen) ctx.delete();
      else ctx.update({ isOpen: true });
    },
  },
  onResult: {
    charge({ durable }, _, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.askTo("stock", { type: "go", key: "any" });
    },
  },
  onAnswer: { go: (_state, _answers, ctx) => ctx.setAlarm("remind", ctx.wallNow + 100) },
  onTimer: { remind: ({ durable }, ctx) => ctx.update({ count: durable.count + 1 }) },
});

function carts(isReplicated: boolean, rules: Partial<WorkRules> = {}): Service {
  return {
    agents: [withWorkRules(cart, rules), stock],
    invariant: defineInvariant({ doc: "Anything goes.", atEnd() {} }),
    isReplicated,
  };
}

const canaries: Record<string, [WorkRules["isDetached"], RegExp]> = {
  "a result": [(work) => work.kind !== "activity" && workRules.isDetached(work), /onResult.charge/],
  "an answer": [(work) => work.kind !== "question" && workRules.isDetached(work), /onAnswer.go/],
};

for (const isReplicated of [false, true]) {
  const where = isReplicated ? "on three boxes" : "on one box";
  const test = isReplicated ? verySlow.test : Deno.test;

  test(`old work changes nothing that has its key ${where}`, () => {
    assertEquals(failureOf(runsOf(carts(isReplicated), isReplicated ? 6 : 15)), "");
  });

  for (const [what, [isDetached, handler]] of Object.entries(canaries)) {
    test(`the simulator catches ${what} that reaches a later entity ${where}`, () => {
      const failure = failureOf(runsOf(carts(isReplicated, { isDetached }), 20));
      assertMatch(failure, /though its work began before a deletion/);
      assertMatch(failure, handler);
    });
  }
}
