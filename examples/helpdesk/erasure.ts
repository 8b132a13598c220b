// Erases a person's mails from one tenant's tickets, and deletes the runs that have read those tickets.

import { defineWorkflow, type FlowOf } from "ovid";
import { z } from "zod";
import suggestions from "./suggestion.ts";
import tickets, { name } from "./ticket.ts";

const calls = { tickets, suggestions };

type Flow = FlowOf<{ calls: typeof calls }>;

export default defineWorkflow({
  type: "erasure",
  input: z.object({ tenant: name, person: name.toLowerCase() }),
  output: z.null(),
  // The input names the person, so the run must go too.
  retentionMs: 24 * 3_600_000,
  fromClients: ["start"],
  calls,
  *run(flow, { tenant, person }) {
    const where = { tenant, senders: person };
    const keys = (yield* flow.list("tickets", { where, fields: [] })).entities.map(({ key }) =>
      key
    );
    if (keys.length === 0) return null;
    // The tickets go first. A run that reads one of them later finds nothing to copy.
    yield* flow.all(
      keys.map((ticket) => flow.ask("tickets", { type: "forget", tenant, ticket, person })),
    );
    yield* deleteReaders(flow, keys);
    return yield* flow.restart({ tenant, person });
  },
});

function* deleteReaders(flow: Flow, keys: string[]) {
  while (true) {
    const where = { reads: { in: keys } };
    const { entities } = yield* flow.list("suggestions", { where, fields: [] });
    if (entities.length === 0) return;
    yield* flow.all(entities.map(({ key }) => deleteSuggestion(flow, key)));
  }
}

function* deleteSuggestion(flow: Flow, key: string) {
  yield* flow.ask("suggestions", { type: "cancel", key });
  yield* flow.ask("suggestions", { type: "result", key });
  yield* flow.ask("suggestions", { type: "workflow.delete", key });
}
