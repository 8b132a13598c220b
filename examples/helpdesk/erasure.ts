// Erases a person's mails from one tenant's tickets, and deletes the runs that have read those tickets.

import { defineWorkflow, type FlowOf } from "ovid";
import { z } from "zod";
import suggestions from "./suggestion.ts";
import tickets, { name } from "./ticket.ts";

const calls = { tickets, suggestions };

export default defineWorkflow({
  type: "erasure",
  input: z.object({ tenant: name, person: name.toLowerCase() }),
  output: z.null(),
  // The input names the person, so the run must go too.
  retentionMs: 24 * 3_600_000,
  fromClients: ["start"],
  calls,
  *run(flow, { tenant, person }) {
    const where = { tenant, from: person };
    const { rows } = yield* flow.list("tickets", { rows: "mails", where, limit: 50 });
    if (rows.length === 0) return null;
    // The tickets go first. A run that reads one of them later finds nothing to copy.
    const mails = rows.map(({ key, id }) => ({ tenant, ticket: key, messageId: `${id}` }));
    yield* flow.all(mails.map((mail) => flow.ask("tickets", { type: "forget", ...mail })));
    const ticket = { in: rows.map(({ key }) => key) };
    const { entities } = yield* flow.list("suggestions", { where: { ticket } });
    yield* flow.all(entities.map(({ key }) => deleteSuggestion(flow, key)));
    // The restart also drops this run's copy of the mails.
    return yield* flow.restart({ tenant, person });
  },
});

function* deleteSuggestion(flow: FlowOf<{ calls: typeof calls }>, key: string) {
  yield* flow.ask("suggestions", { type: "cancel", key });
  yield* flow.ask("suggestions", { type: "result", key });
  yield* flow.ask("suggestions", { type: "workflow.delete", key });
}
