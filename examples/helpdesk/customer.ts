// A scripted client that plays one customer, and the staff who answer. It writes all text of a
// simulation, since generated clients would copy one person's text into the mails of another.

import { defineScriptedClient, OperationError, type ScriptedContext } from "ovid/sim";
import erasures from "./erasure.ts";
import reports from "./report.ts";
import suggestions from "./suggestion.ts";
import tickets from "./ticket.ts";

const agents = { tickets, suggestions, erasures, reports };

type Client = ScriptedContext<typeof agents>;

export default defineScriptedClient({
  name: "customer",
  agents,
  clients: [2, 4],
  *run(client) {
    const tenant = client.pick(["acme", "acme", "globex"]);
    const person = `${client.name}@example.com`;
    const first = client.uuid();
    const mail = (ticket: string, number: number) => ({
      type: "receive" as const,
      tenant,
      ticket,
      messageId: `${client.name}-${number}`,
      sentAt: number,
      from: person,
      subject: "Printer jam",
      text: `Mail ${number}, signed by ${person}`,
    });

    for (const number of client.pick([[1, 2, 1], [2, 1, 2]])) {
      yield* client.ask("tickets", mail(first, number));
    }
    const thread = { rows: "mails", key: first, orderBy: { sentAt: "asc" } } as const;
    const { rows } = yield* client.list("tickets", thread);
    const order = rows.filter(({ row }) => row.from).map(({ row }) => row.sentAt).join();
    if (order !== "1,2") throw new Error(`${first} has the mails ${order}, expected 1,2`);

    yield* client.ask("tickets", { type: "reply", tenant, ticket: first, text: "Open tray 2" });
    yield* client.ask("tickets", { type: "change", tenant, ticket: first, status: "solved" });
    // The suggestion for the next ticket offers that reply. Customers of both tenants write to "shared".
    const ticket = client.pick([client.uuid(), "shared"]);
    yield* client.ask("tickets", {
      ...mail(ticket, 3),
      from: "colleague@example.com",
      text: "Help",
    });
    yield* client.ask("reports", { type: "start", key: tenant, input: { tenant } });
    yield* client.sleep(client.pick([0, 10, 500]));
    if (client.random() < 0.5) yield* decide(client, tenant, ticket);

    const input = { tenant, person };
    yield* client.ask("erasures", { type: "start", key: person, input, wait: true });
    yield* client.ask("tickets", mail(first, 1));
  },
});

function* decide(client: Client, tenant: string, key: string) {
  const approve = client.random() < 0.5;
  try {
    yield* client.ask("suggestions", { type: "decide", key, tenant, approve });
  } catch (error) {
    if (!(error instanceof OperationError && error.code === "unexpected")) throw error;
  }
}
