import { assertEquals } from "@std/assert";
import { slow } from "../../tests/rigs/slow.ts";
import { fileOf, readHarmless, staleAmong } from "./harmless.ts";

slow.test("harmless.txt explains only mutants that exist", async () => {
  const { instrument } = await import("./instrument.ts");
  const harmless = await readHarmless();
  const { mutants } = await instrument([...new Set([...harmless].map(fileOf))]);
  assertEquals(staleAmong(harmless, mutants), []);
});
