import { assertEquals } from "@std/assert";
import { indexEntryOf, passes } from "../index/index_entry.ts";
import { filterOf } from "./conditions.ts";

Deno.test("a value that is given as text matches only the values that are spelled like it", () => {
  const values = ["true", true, false, null, "1", 1, "01", "tea"];
  const matching = (text: string) => {
    const filter = filterOf({ where: { field: text }, asText: true });
    return values.filter((field) =>
      passes(indexEntryOf({ sortable: [], fields: { field } }), filter)
    );
  };
  assertEquals(["true", "1", "01", "tea"].map(matching), [["true", true], ["1", 1], ["01"], [
    "tea",
  ]]);
});
