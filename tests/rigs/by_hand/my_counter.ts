// The counter of examples/own_agent without `requests`: it recognizes a repeated request by its sender and its `id`.
// Every release can run it.

import { defineAgent } from "ovid";
import { z } from "zod";

/** How many requests are remembered. One that is repeated after so many others counts as a new one. */
export const answersMax = 1000;

export default defineAgent({
  type: "my_counter",
  doc: "A durable counter: adds each amount once, and answers with the total.",
  // The messages that it receives and sends.
  protocol: {
    add: z.object({ id: z.int().min(1), amount: z.int().min(-1000).max(1000) }),
    total: z.object({ id: z.int(), total: z.int() }),
  },
  // The durable state survives crashes. Only `apply` changes it, one record at a time.
  record: z.object({ request: z.string(), amount: z.int() }),
  durable: () => ({ total: 0, answers: new Map<string, number>() }),
  apply(durable, { request, amount }) {
    durable.total += amount;
    durable.answers.set(request, durable.total);
    const [oldest] = durable.answers.keys();
    if (oldest !== undefined && durable.answers.size > answersMax) durable.answers.delete(oldest);
  },
  on: {
    add(state, { id, amount }, ctx) {
      const request = `${ctx.from} ${id}`;
      if (!state.durable.answers.has(request)) ctx.append({ request, amount });
      // Ovid sends the reply once the record is on disk, so a crash cannot undo what a client was told.
      const total = state.durable.answers.get(request) ?? 0;
      ctx.reply({ type: "total", id, total });
    },
  },
});
