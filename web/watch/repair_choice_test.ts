import { assertEquals } from "@std/assert";
import { describeChoice, verdictOf, withPair, withVerdict } from "./repair_choice.ts";

const steps = [
  { number: 1, name: "run charge" },
  { number: 2, name: "run charge" },
  { number: 3, name: "sleep" },
] as const;

Deno.test("verdictOf() takes a number as an exception to a name", () => {
  const choice = { keep: ["charge", "sleep"], redo: [2] };
  assertEquals(steps.map((step) => verdictOf(choice, step)), ["keep", "redo", "keep"]);
  assertEquals(describeChoice(choice), "keep charge, sleep; redo step 2");
});

Deno.test("withVerdict() changes one step, even if a name has chosen several", () => {
  const choice = { redo: ["charge", "sleep"] };
  assertEquals(withVerdict(choice, steps, steps[0], undefined), { redo: [2, "sleep"] });
  assertEquals(withVerdict(choice, steps, steps[1], "keep"), { keep: [2], redo: [1, "sleep"] });
  assertEquals(withVerdict({ keep: [3] }, steps, steps[2], undefined), {});
});

Deno.test("a paired step is kept, and loses its call with another verdict", () => {
  const choice = withPair({ clock: "present" }, steps[0], 2);
  assertEquals(verdictOf(choice, steps[0]), "keep");
  assertEquals(withVerdict(choice, steps, steps[0], "redo"), { redo: [1], clock: "present" });
});
