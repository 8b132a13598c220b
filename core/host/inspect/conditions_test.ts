import { assertEquals } from "@std/assert";
import { conditionsOf, satisfies } from "./conditions.ts";

Deno.test("a value that is given as text matches only the values that are spelled like it", () => {
  const values = ["true", true, false, null, "1", 1, "01", "tea"];
  const matching = (text: string) => {
    const conditions = conditionsOf({ where: { field: text }, asText: true });
    return values.filter((field) => satisfies({ field }, conditions));
  };
  assertEquals(["true", "1", "01", "tea"].map(matching), [["true", true], ["1", 1], ["01"], [
    "tea",
  ]]);
});
