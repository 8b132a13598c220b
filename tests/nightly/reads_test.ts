// A search through the seeds of a keyed service with queries, in each deployment.

import { assertEquals } from "@std/assert";
import { runScenario } from "../../sim/search/run.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";
import { places, registerScenario } from "../sim/register_trials.ts";

const seeds = searchSize(60, 1000);

for (const [name, place] of Object.entries(places)) {
  Deno.test(`${name}: queries show only durable and current values, in ${seeds} seeds`, () => {
    const scenario = registerScenario(place);
    for (let seed = testSeed; seed < testSeed + seeds; seed++) {
      const { verdict, failure } = runScenario(scenario, BigInt(seed), { brief: true });
      assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
    }
  });
}
