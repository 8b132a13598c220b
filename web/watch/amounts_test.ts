import { assertEquals } from "@std/assert";
import { amountOf, describeUnlisted } from "./amounts.ts";

Deno.test("amountOf() shows a capped count of unhandled failures as a lower bound", () => {
  const exact = { failing: 2, givenUp: 5000, unhandled: 1000, held: 0 };
  const capped = { ...exact, isUnhandledCapped: true };
  assertEquals(amountOf(exact, { view: "failing" }), "1,002");
  assertEquals(amountOf(capped, { view: "failing" }), "at least 1,002");
  assertEquals(amountOf(capped, { view: "failing", handled: true }), "5,002");
});

Deno.test("describeUnlisted() explains the held work that a box of 0.6.0 does not list", () => {
  const note =
    "Agent orders has 2 held work items, but a box of Ovid 0.6.0 lists only work with an error.";
  assertEquals(describeUnlisted("orders", 2, { items: [] }), note);
  assertEquals(describeUnlisted("orders", 2, { items: [{}] }), note);
  assertEquals(describeUnlisted("orders", 2, { items: [{}, {}] }), undefined);
  assertEquals(describeUnlisted("orders", 0, { items: [] }), undefined);
});

Deno.test("describeUnlisted() says nothing of a newer box", () => {
  const activities = [{ name: "charge", pending: 2 }];
  assertEquals(describeUnlisted("orders", 2, { items: [], activities }), undefined);
  assertEquals(describeUnlisted("orders", 2, { items: [{ offer: { actions: [] } }] }), undefined);
});
