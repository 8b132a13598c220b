// A search through the seeds of keyed services with queries and lists, in each deployment.

import { assertEquals } from "@std/assert";
import { runScenario } from "../../sim/search/run.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";
import { cardScenario } from "../sim/list_trials.ts";
import { places, registerScenario } from "../sim/register_trials.ts";

const seeds = searchSize(60, 1000);

const scenarios = { queries: registerScenario, "pages and counts": cardScenario };

for (const [name, place] of Object.entries(places)) {
  for (const [what, scenarioOf] of Object.entries(scenarios)) {
    Deno.test(`${name}: ${what} show only durable and current values, in ${seeds} seeds`, () => {
      const scenario = scenarioOf(place);
      for (let seed = testSeed; seed < testSeed + seeds; seed++) {
        const { verdict, failure } = runScenario(scenario, BigInt(seed), { brief: true });
        assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
      }
    });
  }
}
