import { assertEquals } from "@std/assert";
import { ledgerField, newLedger } from "./records/ledger.ts";
import { ownState, type Vantage, WholeAgents } from "./whole_agents.ts";

const whole = new WholeAgents([
  { id: "votes/at/a:1", box: "a:1" },
  { id: "votes/topic/2of4/1", box: "a:1" },
  { id: "pool/desk/at/a:1", box: "a:1" },
  { id: "pool/worker1", box: "a:1" },
]);

const own = (from: string, to: string, message: object, vantage: Vantage) =>
  whole.ownMail({ from, to, message } as never, vantage);

Deno.test("WholeAgents.nameOf() names the agent of a part, and leaves other names alone", () => {
  const parts = ["votes/topic/2of4/r1of3", "votes/at/a:1", "votes/old", "pool/desk/c1"];
  assertEquals(parts.map((id) => whole.nameOf(id)), ["votes", "votes", "votes", "pool/desk"]);
  const others = ["votes", "votes2/1", "pool/worker1", "ann"];
  assertEquals(others.filter((id) => whole.isPart(id)), []);
});

Deno.test("WholeAgents.ownMail() shows a message once from each vantage, without tags", () => {
  const message = { type: "cast", n: 1, "ovid.request": [1, 0, 0] };
  const wrapped = { type: "ovid.mail", door: "votes/at/b:1", from: "ann", message };
  const shown = { from: "ann", to: "votes", message: { type: "cast", n: 1 } };
  assertEquals<unknown>(own("ann", "votes", message, "deliveries"), shown);
  assertEquals(own("votes/at/b:1", "votes/1", wrapped, "deliveries"), undefined);
  assertEquals<unknown>(own("votes/at/b:1", "votes/1", wrapped, "crossings"), shown);
  const answer = { type: "ovid.hand", to: "ann", message: { type: "ok", "ovid.answer": 1 } };
  assertEquals<unknown>(own("votes/1", "votes/at/b:1", answer, "crossings"), {
    from: "votes",
    to: "ann",
    message: { type: "ok" },
  });
});

Deno.test("WholeAgents.ownMail() hides Ovid's own mail, but not a failure", () => {
  for (const vantage of ["deliveries", "crossings"] as const) {
    assertEquals(own("votes/r1of3", "votes/r2of3", { type: "commit" }, vantage), undefined);
    assertEquals(own("votes", "votes/1", { type: "ovid.who" }, vantage), undefined);
    assertEquals(own("votes", "ann", { type: "ovid.receipt" }, vantage), undefined);
    assertEquals(own("votes", "ann", { type: "ovid.failed" }, vantage)?.to, "ann");
  }
});

Deno.test("WholeAgents.ownMail() shows an event as it was published, and hides one that is broken", () => {
  const event = { type: "counted", n: 1 };
  const message = { type: "ovid.event", shard: 0, feed: "f", count: 1, key: "k", event };
  const shown = { from: "votes", to: "ann", message: event };
  assertEquals<unknown>(own("votes", "ann", message, "deliveries"), shown);
  const handed = { type: "ovid.hand", to: "ann", message };
  assertEquals<unknown>(own("votes/1", "votes/at/b:1", handed, "crossings"), shown);
  assertEquals(own("votes", "ann", { ...message, event: null }, "deliveries"), undefined);
});

Deno.test("ownState() leaves out the ledger", () => {
  assertEquals(ownState({ durable: 1, [ledgerField]: newLedger() }), { durable: 1 });
});
