import { assertEquals } from "@std/assert";
import { gapOfVersion } from "./wire_version.ts";

Deno.test("gapOfVersion() accepts the versions beside its own, and a hello without one", () => {
  const gaps = [undefined, 3, 4, 5, 6, 7].map((ovid) => gapOfVersion({ ovid }, 5));
  assertEquals(gaps, [undefined, "older", undefined, undefined, undefined, "newer"]);
});
