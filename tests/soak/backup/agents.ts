// The agents of the backup soak. A transfer goes from an account to the clearing house, which keeps a fee, and on to
// another account. Both steps are durable questions, so a point whose groups are from different moments has wrong books.

import { defineAgent } from "ovid";
import { z } from "zod";

export const feeEuros = 1;

const keyed = z.object({ account: z.string() });
const transfer = keyed.extend({ transfer: z.int(), to: z.string(), euros: z.int() });
const done = z.object({});
const count = z.int().default(0);
const transfers = z.array(z.int()).default([]);

/** Version 1 stores euros, and version 2 cents, so an entity that is upgraded twice or never has a wrong balance. */
export function accountAgent(version: 1 | 2) {
  const unitsPerEuro = version === 1 ? 1 : 100;
  const durable = z.object({ balance: count, sent: transfers, unanswered: count });
  return defineAgent({
    type: "account",
    version,
    keyedBy: "account",
    protocol: { send: transfer, clear: transfer, credit: transfer, done, get: keyed, has: durable },
    requests: { send: "done", credit: "done" },
    queries: { get: "has" },
    routes: ["clearing"],
    asks: { clear: "done" },
    durable,
    ...version === 2 && {
      upgrade(old: unknown) {
        const { balance, ...rest } = durable.parse(old);
        return { ...rest, balance: balance * unitsPerEuro };
      },
    },
    on: {
      send({ durable: { balance, sent, unanswered } }, { account, transfer, to, euros }, ctx) {
        ctx.update({
          balance: balance - euros * unitsPerEuro,
          sent: [...sent, transfer],
          unanswered: unanswered + 1,
        });
        ctx.ask("clearing", { type: "clear", account, transfer, to, euros }, { durable: true });
        ctx.answer({ type: "done" });
      },
      credit({ durable }, { euros }, ctx) {
        ctx.update({ balance: durable.balance + euros * unitsPerEuro });
        ctx.answer({ type: "done" });
      },
      get({ durable: { balance, sent, unanswered } }, _, ctx) {
        ctx.answer({ type: "has", balance: balance / unitsPerEuro, sent: [...sent], unanswered });
      },
    },
    onAnswer: {
      clear: ({ durable }, _, ctx) => ctx.update({ unanswered: durable.unanswered - 1 }),
    },
  });
}

const house = z.object({ fees: count, unanswered: count });

/** The clearing house has no `keyedBy`, so its store has only its ledger. */
export default defineAgent({
  type: "clearing",
  protocol: { clear: transfer, credit: transfer, done, get: z.object({}), has: house },
  requests: { clear: "done" },
  queries: { get: "has" },
  routes: ["accounts"],
  asks: { credit: "done" },
  durable: house,
  on: {
    clear({ durable: { fees, unanswered } }, { transfer, to, euros }, ctx) {
      ctx.update({ fees: fees + feeEuros, unanswered: unanswered + 1 });
      const credit = { account: to, transfer, to, euros: euros - feeEuros };
      ctx.ask("accounts", { type: "credit", ...credit }, { durable: true });
      ctx.answer({ type: "done" });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "has", ...durable }),
  },
  onAnswer: { credit: ({ durable }, _, ctx) => ctx.update({ unanswered: durable.unanswered - 1 }) },
});
