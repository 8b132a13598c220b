// A transfer between two entities. The debit and the durable question for the credit are committed together.

import { defineAgent } from "ovid";
import { z } from "zod";

const outcome = z.object({ ok: z.boolean() });

// An account calls another, and a definition cannot name itself. So it names this part.
const part = {
  requests: {
    transfer: {
      input: z.object({ account: z.string(), to: z.string(), cents: z.int().positive() }),
      output: outcome,
    },
    credit: {
      input: z.object({ account: z.string(), cents: z.int().positive() }),
      output: outcome,
    },
  },
} as const;

export default defineAgent({
  ...part,
  type: "account",
  keyedBy: "account",
  fromClients: ["transfer"], // A client that could send a credit would make money.
  calls: { accounts: part },
  durable: z.object({ cents: z.int().default(0) }),
  on: {
    transfer({ durable }, { to, cents }, ctx) {
      if (durable.cents < cents) return { ok: false };
      ctx.update({ cents: durable.cents - cents });
      ctx.ask("accounts", { type: "credit", account: to, cents });
    },
    credit({ durable }, { cents }, ctx) {
      ctx.update({ cents: durable.cents + cents });
      return { ok: true };
    },
  },
  onAnswer: { "accounts.credit": (_, [{ ok }], ctx) => ctx.answer({ type: "transfer.done", ok }) },
});
