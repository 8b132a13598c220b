// A fan-out: counts the words of all pages side by side.

import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "book",
  fromClients: ["status"], // Only a shelf starts a book.
  input: z.object({ pages: z.array(z.string()).max(10_000) }),
  output: z.number(),
  activities: { count: { input: z.string(), output: z.int(), concurrency: 8 } },
  *run(flow, { pages }) {
    const counts = yield* flow.all(pages.map((page) => flow.run("count", page)));
    return counts.reduce((sum, count) => sum + count, 0);
  },
});
