import { assertEquals } from "@std/assert";
import { excessIn } from "./at_most_once.ts";

Deno.test("excessIn() finds nothing where all was executed once, or not at all", () => {
  assertEquals(excessIn([]), undefined);
  assertEquals(excessIn(["a", "b"]), undefined);
});

Deno.test("excessIn() says what was executed twice, and as which of all", () => {
  assertEquals(excessIn(["a", "b", "c", "b"]), "b was executed twice, as 2 and 4 of all");
});

Deno.test("excessIn() allows as many executions as were asked for, and none of what was not", () => {
  const asked = (operation: string) => new Map([["1", 2], ["2", 1]]).get(operation) ?? 0;
  assertEquals(excessIn(["1", "2", "1"], asked), undefined);
  assertEquals(excessIn(["1", "1", "1"], asked), "1 was executed 3 times, as 1 and 2 and 3 of all");
  assertEquals(excessIn(["1", "3"], asked), "3 was executed once, as 2 of all");
});
