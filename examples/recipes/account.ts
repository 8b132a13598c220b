// A transfer between two entities. The debit and the durable question for the credit are committed together.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "account",
  keyedBy: "account",
  protocol: {
    transfer: z.object({ account: z.string(), to: z.string(), cents: z.int().positive() }),
    credit: z.object({ account: z.string(), cents: z.int().positive() }),
    done: z.object({ ok: z.boolean() }),
  },
  requests: { transfer: "done", credit: "done" },
  fromClients: ["transfer"], // A client that could send a credit would make money.
  asks: { credit: "done" },
  durable: z.object({ cents: z.int().default(0) }),
  on: {
    transfer({ durable }, { to, cents }, ctx) {
      if (durable.cents < cents) return ctx.answer({ type: "done", ok: false });
      ctx.update({ cents: durable.cents - cents });
      ctx.askTo(ctx.self, { type: "credit", account: to, cents });
    },
    credit({ durable }, { cents }, ctx) {
      ctx.update({ cents: durable.cents + cents });
      ctx.answer({ type: "done", ok: true });
    },
  },
  onAnswer: { credit: (_, [answer], ctx) => ctx.answer(answer) }, // answers the transfer
});
