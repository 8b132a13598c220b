import { assertEquals } from "@std/assert";
import { config } from "../../tools/files.ts";
import { entryPoints } from "./entry_points.ts";

Deno.test("entryPoints has the values that each entry point exports", async () => {
  const specifiers = Object.keys(config.exports).map((path) => path.replace(".", "ovid"));
  assertEquals([...entryPoints.keys()], specifiers);
  for (const [specifier, names] of entryPoints) {
    assertEquals(names.toSorted(), Object.keys(await import(specifier)).sort(), specifier);
  }
});
