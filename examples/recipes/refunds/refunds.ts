// Asks every ticket of a concert to refund itself. A run takes one page of the list, and then restarts with the cursor.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import tickets from "./ticket.ts";

const place = z.object({ concert: z.string(), after: z.string().optional() });

export default defineWorkflow({
  type: "refunds",
  input: place,
  output: z.null(),
  calls: { tickets },
  activities: {
    list: {
      input: place,
      output: z.object({ tickets: z.array(z.string()), next: z.string().optional() }),
    },
  },
  *run(flow, input) {
    const page = yield* flow.run("list", input);
    yield* flow.all(page.tickets.map((ticket) => flow.ask("tickets", { type: "refund", ticket })));
    if (page.next === undefined) return null;
    return yield* flow.restart({ ...input, after: page.next });
  },
});
