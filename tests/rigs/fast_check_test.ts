import { assertEquals } from "@std/assert";
import { fc } from "./fast_check.ts";
import { testSeed } from "./seed.ts";

Deno.test("properties draw their cases from the seed of this run", () => {
  assertEquals(fc.check(fc.property(fc.nat(), () => true)).seed, testSeed);
});
