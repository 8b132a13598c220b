import { assertEquals } from "@std/assert";
import { describeSeverity } from "./severity.ts";

const tallies = (counts: Record<string, number>) =>
  new Map(Object.entries(counts).map(([mark, count]) => [mark, { count }]));

Deno.test("describeSeverity() averages the faults, and counts a wrapped message once", () => {
  const counts = tallies({
    "answered.put": 1234,
    "fault.churn": 380,
    "fault.kill": 6,
    "fault.powerCut": 4,
    "mail.cut.put": 3,
    "mail.cut.ovid.forward": 3,
  });
  assertEquals(describeSeverity(counts, 10, 60), [
    "an average run had 120 answers, 38 forced elections,",
    "1 crash, 0.3 lost messages",
  ]);
});

Deno.test("describeSeverity() says so if nothing went wrong", () => {
  assertEquals(describeSeverity(tallies({ start: 5 }), 5, 98), [
    "an average run had no crashes, no lost messages",
  ]);
});
