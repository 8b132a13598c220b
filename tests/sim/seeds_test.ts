// Runs the first few seeds of each scenario. tests/nightly/search_test.ts searches many more.

import { assertEquals } from "@std/assert";
import { runScenario } from "../../sim/search/run.ts";
import { builtInScenarios } from "../../sim/scenarios/registry.ts";
import { searchSize } from "../rigs/search_size.ts";

const seedsTwice = searchSize(2, 30);

for (const [name, scenario] of builtInScenarios) {
  Deno.test(`${name}: the first ${seedsTwice} seeds are fine, with the same hash twice`, () => {
    for (let seed = 1n; seed <= seedsTwice; seed++) {
      const result = runScenario(scenario, seed);
      assertEquals(result.verdict, "fine", result.failure);
      assertEquals(runScenario(scenario, seed), result);
    }
  });
}
