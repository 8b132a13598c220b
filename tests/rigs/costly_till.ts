// An agent whose handlers take time, for the tests of overload.

import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";

const keyed = z.object({ key: z.string() });

/** Counts sales and renewals by key. Each of them, and each quote, calls `spend` with its key, and renewals of keys with "bad" then throw. */
export function costlyTill(spend: (key: string) => void): AgentDefinition {
  return defineAgent({
    type: "till",
    keyedBy: "key",
    protocol: {
      sell: keyed,
      plan: keyed.extend({ renewals: z.int(), inMs: z.int() }),
      wait: keyed.extend({ ms: z.int() }),
      look: keyed,
      quote: keyed,
      total: z.object({ count: z.int() }),
    },
    requests: { sell: "total", plan: "total", wait: "total" },
    queries: { look: "total", quote: "total" },
    timers: ["renew", "waited"],
    durable: z.object({ count: z.int().default(0) }),
    on: {
      sell({ durable }, { key }, ctx) {
        spend(key);
        ctx.update({ count: durable.count + 1 });
        ctx.answer({ type: "total", count: durable.count });
      },
      plan(_state, { renewals, inMs }, ctx) {
        for (let index = 0; index < renewals; index++) {
          ctx.setAlarm("renew", ctx.wallNow + inMs, `${index}`);
        }
        ctx.answer({ type: "total", count: 0 });
      },
      quote({ durable: { count } }, { key }, ctx) {
        spend(key);
        ctx.answer({ type: "total", count });
      },
      wait: (_state, { ms }, ctx) => ctx.setAlarm("waited", ctx.wallNow + ms),
      look: ({ durable: { count } }, _, ctx) => ctx.answer({ type: "total", count }),
    },
    onTimer: {
      renew({ durable }, ctx) {
        spend(ctx.key);
        if (ctx.key.includes("bad")) throw new Error("cannot renew");
        ctx.update({ count: durable.count + 1 });
      },
      waited: ({ durable: { count } }, ctx) => ctx.answer({ type: "total", count }),
    },
  });
}
