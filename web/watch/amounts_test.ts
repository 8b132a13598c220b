import { assertEquals } from "@std/assert";
import { amountOf } from "./amounts.ts";

Deno.test("amountOf() shows a capped count of unhandled failures as a lower bound", () => {
  const exact = { failing: 2, givenUp: 5000, unhandled: 1000, held: 0 };
  const capped = { ...exact, isUnhandledCapped: true };
  assertEquals(amountOf(exact, { view: "failing" }), "1,002");
  assertEquals(amountOf(capped, { view: "failing" }), "at least 1,002");
  assertEquals(amountOf(capped, { view: "failing", handled: true }), "5,002");
});
