import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import ticket from "./ticket.ts";

Deno.test("each ticket is paid back once, and at most 25 in a second", () => {
  const tickets = rig(ticket);
  for (let number = 0; number < 40; number++) {
    tickets.request("web", { type: "sell", ticket: `t${number}`, concert: "c", cents: 900 });
    tickets.request("web", { type: "refund", ticket: `t${number}` });
    tickets.request("web", { type: "refund", ticket: `t${number}` });
  }
  tickets.advance(1000);
  assertEquals(tickets.activities.length, 25);
  tickets.advance(5000);
  assertEquals(tickets.activities.length, 40);
});
