import { assertNotEquals } from "@std/assert";
import { readProgram } from "./surroundings.ts";

Deno.test("readProgram() has the files of the main module", async () => {
  assertNotEquals((await readProgram()).files.size, 0);
});
