// Asks every ticket of a concert to refund itself. A run takes one page of the list, and then restarts with the cursor.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import tickets from "./ticket.ts";

export default defineWorkflow({
  type: "refunds",
  input: z.object({ concert: z.string(), after: z.string().optional() }),
  output: z.null(),
  calls: { tickets },
  *run(flow, { concert, after }) {
    const { entities, next } = yield* flow.list("tickets", { where: { concert }, after });
    yield* flow.all(
      entities.map(({ key }) => flow.ask("tickets", { type: "refund", ticket: key })),
    );
    if (next === undefined) return null;
    return yield* flow.restart({ concert, after: next });
  },
});
