import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import report, { DAY_MS } from "./report.ts";
import suggestion, { EXPIRE_MS } from "./suggestion.ts";
import ticket from "./ticket.ts";

const wallNow = Date.UTC(2030, 0, 1);

/** Each tenant has solved a ticket, after one and three minutes. Acme has a new one too. */
function someTickets() {
  const tickets = rig(ticket, { wallNow });
  const mail = { messageId: "m", sentAt: 1, from: "ann", subject: "Printer jam", text: "Help" };
  for (const [tenant, minutes] of [["acme", 1], ["globex", 3]] as const) {
    const target = { tenant, ticket: `${tenant}-old` };
    tickets.request("web", { type: "receive", ...target, ...mail });
    tickets.advance(minutes * 60_000);
    tickets.request("web", { type: "reply", ...target, text: `The advice of ${tenant}` });
    tickets.request("web", { type: "change", ...target, status: "solved" });
  }
  tickets.request("web", { type: "receive", tenant: "acme", ticket: "new", ...mail });
  return tickets;
}

/** A run that awaits a decision. */
function suggest() {
  const tickets = someTickets();
  const runs = rig(suggestion, { wallNow });
  const forward = (type: string) => {
    const question = runs.sent.findLast(({ message }) => message.type === type);
    const { id: _, ...message } = question?.message ?? { type };
    runs.answer(question, tickets.request("runs", message).answer ?? { type: "none" });
  };
  runs.request("tickets", { type: "start", key: "new", input: { tenant: "acme", ticket: "new" } });
  forward("get");
  runs.answerLists("tickets", tickets);
  const ask = (type: string, fields = {}) =>
    runs.request("web", { type, key: "new", ...fields }).answer;
  return { tickets, runs, forward, ask };
}

Deno.test("a suggestion offers its own tenant's reply, and is indexed by what it has read", () => {
  const { runs, ask } = suggest();
  assertEquals(ask("status")?.progress, { text: "The advice of acme" });
  assertEquals(runs.list().entities[0]?.index.ticket, "new");
});

Deno.test("only the first decision of the ticket's tenant counts", () => {
  const { tickets, forward, ask } = suggest();
  assertEquals(ask("decide", { tenant: "globex", approve: false })?.code, "unexpected");
  assertEquals(ask("decide", { tenant: "acme", approve: true })?.status, "running");
  assertEquals(ask("decide", { tenant: "acme", approve: false })?.code, "unexpected");
  forward("reply");
  assertEquals(ask("status")?.output, "sent");
  assertEquals(tickets.count({ rows: "mails", key: "new", search: "advice" }), 1);
});

Deno.test("an approved suggestion is not sent after a colleague's reply", () => {
  const { tickets, forward, ask } = suggest();
  ask("decide", { tenant: "acme", approve: true });
  tickets.request("web", { type: "reply", tenant: "acme", ticket: "new", text: "I was first" });
  forward("reply");
  assertEquals(ask("status")?.output, "answered");
  assertEquals(tickets.count({ rows: "mails", key: "new", search: "advice" }), 0);
});

Deno.test("a suggestion expires", () => {
  const { runs, ask } = suggest();
  runs.advance(EXPIRE_MS);
  assertEquals(ask("status")?.output, "expired");
});

Deno.test("each night's report has the figures of one tenant and one day", () => {
  const tickets = someTickets();
  const runs = rig(report, { wallNow: wallNow + 1000 });
  const start = { type: "start", key: "acme", input: { tenant: "acme" } };
  runs.request("web", start);
  const reports = [1, 2].map(() => {
    runs.advance(DAY_MS);
    runs.answerLists("tickets", tickets);
    const input = runs.activities[0]?.input;
    runs.finish("sendReport", null);
    return input;
  });
  assertEquals(reports, [
    { tenant: "acme", day: "2030-01-01", opened: 2, replyMsMean: 60_000, urgent: ["new"] },
    { tenant: "acme", day: "2030-01-02", opened: 0, replyMsMean: null, urgent: ["new"] },
  ]);
  // The web server sends `start` whenever it starts.
  assertEquals(runs.request("web", start).answer?.status, "running");
});
