// The simulation of examples/helpdesk passes, and catches a canary for each of its claims.

import { assertEquals, assertMatch } from "@std/assert";
import { simulateExample } from "./simulate_example.ts";

Deno.test("the simulation of the help desk passes", async () => {
  const { code, printed } = await simulateExample("helpdesk", 20);
  assertEquals(code, 0, printed);
});

const canaries = [{
  what: "a change that does not check its tenant",
  change: ["ticket.ts", "durable.tenant !== request.tenant", "durable.tenant === undefined"],
  says: /was not kept from/,
}, {
  what: "a query that does not check its tenant",
  change: ["ticket.ts", "durable.tenant === tenant ? { found", "durable.tenant ? { found"],
  says: /\S+ has read \S+ of/,
}, {
  what: "an erasure that leaves the runs that have read a ticket",
  change: ["erasure.ts", "in: rows.map(({ key }) => key)", "in: []"],
  says: /suggestion \S+ has customer\d/,
}, {
  what: "an erased mail that a second delivery brings back",
  change: ["ticket.ts", "put(messageId, { tenant, sentAt: mail.sentAt })", "delete(messageId)"],
  says: /ticket \S+ has customer\d/,
}, {
  what: "a thread in the order of arrival",
  change: ["ticket.ts", "Math.min(sentAt, ctx.wallNow)", "ctx.wallNow"],
  says: /has the mails \d{13},/,
}] as const;

for (const { what, change, says } of canaries) {
  Deno.test(`the simulation of the help desk finds ${what}`, async () => {
    const { printed } = await simulateExample("helpdesk", 100, [change]);
    assertMatch(printed, says);
  });
}
