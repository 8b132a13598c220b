// The counters as an agent. It remembers its latest answers, so that a repeated question counts once.

import { defineAgent } from "ovid";
import { z } from "zod";

/** Several times as many as the benchmark has calls under way. */
const answersMax = 4096;

export default defineAgent({
  type: "counters",
  protocol: {
    increment: z.object({ id: z.int(), key: z.string() }),
    counted: z.object({ id: z.int(), total: z.int() }),
  },
  record: z.object({ question: z.string(), key: z.string() }),
  durable: () => ({
    counters: new Map<string, number>(),
    recent: new Map<string, number>(),
    earlier: new Map<string, number>(),
  }),
  apply(durable, { question, key }) {
    const total = 1 + (durable.counters.get(key) ?? 0);
    durable.counters.set(key, total);
    if (durable.recent.size === answersMax) {
      [durable.earlier, durable.recent] = [durable.recent, new Map()];
    }
    durable.recent.set(question, total);
  },
  on: {
    increment(state, { id, key }, ctx) {
      const question = `${ctx.from} ${id}`;
      const known = state.durable.recent.get(question) ?? state.durable.earlier.get(question);
      if (known === undefined) ctx.append({ question, key });
      ctx.reply({ type: "counted", id, total: known ?? state.durable.counters.get(key) ?? 0 });
    },
  },
});
