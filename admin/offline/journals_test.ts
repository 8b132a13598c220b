import { assertEquals } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { journalsIn } from "./journals.ts";
import { readBoxes } from "./stored_boxes.ts";

Deno.test("the draft of an interrupted restore is not taken for a box", async () => {
  using grid = new Workspace();
  for (const name of ["a_1", ".restored-a2501b02"]) Deno.mkdirSync(grid.file(name));
  assertEquals(journalsIn(grid.path), [grid.file("a_1/journal")]);
  Deno.removeSync(grid.file("a_1"));
  assertEquals(await readBoxes(grid.path, Error), []);
});
