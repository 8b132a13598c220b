// ../old/order.ts with `calls`.

import { defineAgent } from "ovid";
import { z } from "zod";
import approvals from "./approval.ts";
import audit from "./audit.ts";
import stock from "./stock.ts";

const keyed = z.object({ key: z.string() });
const answers = z.object({ answers: z.array(z.string()).default([]) });

export default defineAgent({
  type: "order",
  keyedBy: "key",
  protocol: {
    place: keyed,
    get: keyed,
    placed: z.object({}),
    view: answers.extend({ reserved: z.int() }),
  },
  requests: { place: "placed" },
  queries: { get: "view" },
  calls: { approvals, audit, stock },
  durable: answers,
  on: {
    place(_, { key }, ctx) {
      ctx.ask("approvals", { type: "start", key, input: 2, wait: true });
    },
    get: (_, { key }, ctx) => void ctx.ask("stock", { type: "count", key }),
  },
  onAnswer: {
    "approvals.start"({ durable }, [{ output }], ctx) {
      ctx.update({ answers: [...durable.answers, `${output}`] });
      ctx.ask("audit", { type: "log", key: ctx.key, line: `${output}` });
    },
    "audit.log"({ durable }, _, ctx) {
      ctx.update({ answers: [...durable.answers, "logged"] });
      ctx.answer({ type: "placed" });
    },
    "stock.count": ({ durable: { answers } }, [{ number }], ctx) =>
      ctx.answer({ type: "view", answers, reserved: number }),
  },
});
