import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import refunds from "./refunds.ts";
import ticket from "./ticket.ts";

Deno.test("a run asks only the tickets of its concert", () => {
  const tickets = rig(ticket);
  tickets.request("web", { type: "sell", ticket: "t1", concert: "opera", cents: 900 });
  tickets.request("web", { type: "sell", ticket: "t2", concert: "gala", cents: 900 });
  const runs = rig(refunds);
  runs.request("web", { type: "start", key: "gala", input: { concert: "gala" } });
  runs.answerLists("tickets", tickets);
  const asked = runs.sent.filter(({ message }) => message.type === "refund");
  assertEquals(asked.map(({ message }) => message.ticket), ["t2"]);
});
