// Right programs, into which messages_test.ts plants its mistakes.

export const service: string = `import { defineAgent } from "../../../mod.ts";
import { z } from "zod";

export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    add: z.object({ order: z.string(), item: z.string(), cents: z.int() }),
    pay: z.object({ order: z.string() }),
    get: z.object({ order: z.string() }),
    reserve: z.object({ item: z.string() }),
    reserved: z.object({ left: z.int() }),
    total: z.object({ cents: z.int() }),
    ok: z.object({}),
    state: z.object({ items: z.array(z.string()), paid: z.boolean() }),
  },
  requests: { add: "total", pay: "ok" },
  queries: { get: "state" },
  asks: { reserve: "reserved" },
  timers: ["expire"],
  activities: { charge: { input: z.object({ cents: z.int() }), output: z.string() } },
  durable: z.object({
    items: z.array(z.string()).default([]),
    cents: z.int().default(0),
    paid: z.boolean().default(false),
  }),
  index: ({ paid }) => ({ paid }),
  on: {
    add({ durable }, { item, cents }, ctx) {
      ctx.update({ items: [...durable.items, item], cents: durable.cents + cents });
      ctx.ask("stock", { type: "reserve", item });
      ctx.setAlarm("expire", ctx.wallNow + 1000);
      ctx.answer({ type: "total", cents: durable.cents });
    },
    pay({ durable }, _, ctx) {
      ctx.run("charge", { cents: durable.cents });
    },
    get({ durable }, _, ctx) {
      ctx.answer({ type: "state", items: durable.items, paid: durable.paid });
    },
  },
  onResult: {
    charge(_state, result, ctx) {
      ctx.update({ paid: result.ok });
      ctx.answer({ type: "ok" });
    },
  },
  onTimer: {
    expire(_state, ctx) {
      ctx.delete();
    },
  },
});
`;

export const counter: string = `import { defineAgent } from "../../../mod.ts";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  protocol: { add: z.object({ amount: z.int() }) },
  durable: () => ({ total: 0 }),
  record: z.int(),
  apply(durable, amount) {
    durable.total += amount;
  },
  check({ durable }) {
    if (durable.total < 0) throw new Error("negative");
  },
  on: {
    add(_state, { amount }, ctx) {
      ctx.append(amount);
    },
  },
});
`;

export const workflow: string = `import { defineWorkflow } from "../../../mod.ts";
import { z } from "zod";

export default defineWorkflow({
  type: "expense",
  input: z.object({ cents: z.int() }),
  output: z.string(),
  activities: { pay: { input: z.object({ cents: z.int() }), output: z.string() } },
  signals: { decide: z.object({ approve: z.boolean() }) },
  *run(flow, { cents }) {
    const decision = yield* flow.signal("decide");
    if (!decision.approve) return "rejected";
    return yield* flow.run("pay", { cents });
  },
});
`;

/** Code whose protocol is wholly or partly a type parameter, which a change of an alias can break. */
export const generic: string = `import { defineAgent } from "../../../mod.ts";
import type { AnswerTo, Context, Protocol, Question, Received } from "../../../core/contract/agent.ts";
import { z } from "zod";

export function relay<P extends Protocol, Q extends keyof P, Ans>(
  ctx: Context<unknown, P, never, never, never, never, Q, Ans>,
  question: Question<P, Q>,
  answer: AnswerTo<P, Ans>,
): void {
  ctx.ask("peer", question);
  ctx.answer(answer);
}

export function echo<T extends z.ZodType<string, string>>(value: T) {
  const protocol = { get: z.object({ value }), ok: z.object({ count: z.int() }) };
  const ok: Received<typeof protocol, "ok"> = { type: "ok", count: 1 };
  return defineAgent({
    type: "echo",
    protocol,
    queries: { get: "ok" },
    on: { get: (_state, _message, ctx) => ctx.answer(ok) },
  });
}
`;
