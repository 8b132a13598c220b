import { assertEquals } from "@std/assert";
import { runScenario } from "../../search/run.ts";
import { farCase } from "./far.ts";

Deno.test("gobby-far: distant boxes elect a master and keep it, also after a crash", () => {
  for (let seed = 1n; seed <= 8n; seed++) {
    const { verdict, failure } = runScenario(farCase, seed);
    assertEquals(verdict, "fine", `ovid sim gobby-far ${seed}: ${failure}`);
  }
});
