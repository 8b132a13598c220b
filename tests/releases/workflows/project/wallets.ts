// Entities in the middle of an upgrade from euros to cents: in deploy 2, `upgrade` throws for a debt.

import { defineAgent } from "ovid";
import { z } from "zod";
import { deploy } from "./deploy.ts";

const unit: string = deploy === 1 ? "euros" : "cents";

export const walletAgent = (isKeyed: boolean) =>
  defineAgent({
    type: isKeyed ? "wallet" : "till",
    ...isKeyed && { keyedBy: "key" as const },
    version: Math.min(deploy, 2),
    protocol: {
      pay: z.object({ key: z.string(), amount: z.int() }),
      read: z.object({ key: z.string() }),
      state: z.object({ state: z.unknown() }),
    },
    requests: { pay: "state" },
    queries: { read: "state" },
    durable: z.object({ [unit]: z.int().default(0) }),
    upgrade(old) {
      const { euros } = z.object({ euros: z.int() }).parse(old);
      if (euros < 0 && deploy === 2) throw new Error("Cannot convert a debt");
      return { cents: euros * 100 };
    },
    on: {
      pay({ durable }, { amount }, ctx) {
        ctx.update({ [unit]: (durable[unit] ?? NaN) + amount });
        ctx.answer({ type: "state", state: durable });
      },
      read: ({ durable }, _, ctx) => ctx.answer({ type: "state", state: durable }),
    },
  });

export default walletAgent(true);
