// Has each order approved, logs the outcome, and then answers. It lists the answers that it gets.

import { defineAgent } from "ovid";
import { z } from "zod";
import approval from "./approval.ts";
import { auditProtocol, keyed, stockProtocol } from "./protocol.ts";

const answers = z.object({ answers: z.array(z.string()).default([]) });

export default defineAgent({
  type: "order",
  keyedBy: "key",
  // Without it, the previous release loses an open question in a failover.
  strict: true,
  protocol: {
    ...stockProtocol,
    ...auditProtocol,
    start: approval.protocol.start,
    run: approval.protocol.run,
    place: keyed,
    get: keyed,
    placed: z.object({}),
    view: answers.extend({ reserved: z.int() }),
  },
  requests: { place: "placed" },
  queries: { get: "view" },
  asks: { start: "run", log: "ok", count: "reserved" },
  durable: answers,
  on: {
    place(_, { key }, ctx) {
      ctx.ask("approvals", { type: "start", key, input: 2, wait: true });
    },
    get: (_, { key }, ctx) => void ctx.ask("stock", { type: "count", key }),
  },
  onAnswer: {
    start({ durable }, [{ output }], ctx) {
      ctx.update({ answers: [...durable.answers, `${output}`] });
      ctx.ask("audit", { type: "log", key: ctx.key, line: `${output}` });
    },
    log({ durable }, _, ctx) {
      ctx.update({ answers: [...durable.answers, "logged"] });
      ctx.answer({ type: "placed" });
    },
    count: ({ durable: { answers } }, [{ number }], ctx) =>
      ctx.answer({ type: "view", answers, reserved: number }),
  },
});
