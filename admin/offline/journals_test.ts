import { assertEquals } from "@std/assert";
import { Workspace } from "../../tests/e2e/support.ts";
import { journalsIn } from "./journals.ts";

Deno.test("journalsIn() does not take the draft of an interrupted restore for a box", () => {
  using grid = new Workspace();
  for (const name of ["a_1", ".restored-a2501b02"]) Deno.mkdirSync(grid.file(name));
  assertEquals(journalsIn(grid.path), [grid.file("a_1/journal")]);
});
