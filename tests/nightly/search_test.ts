// Searches each scenario for a failure. Each night the search goes on for a fixed time, on all processors.

import { builtInScenarios } from "../../sim/scenarios/registry.ts";
import { searchSeeds } from "../rigs/search.ts";
import { searchSize } from "../rigs/search_size.ts";

/** How many seeds each scenario gets: fewer where a run is slow. */
const seedsOf = { chat: 2000, kvs: 2000, lease: 200, gobby: 20 };

const extentOf = (name: string) =>
  searchSize(["--runs", `${seedsOf[name] ?? 100}`, "--jobs", "1"], ["--seconds", "120"]);

for (const name of builtInScenarios.keys()) {
  Deno.test(`${name}: a search finds nothing, and reaches what it should`, () =>
    searchSeeds(name, extentOf(name)));
}

Deno.test("the rehearsal of a correct upgrade: a search finds nothing", () => {
  const grid = (name) => `examples/guide/11_upgrade/${name}.json`;
  return searchSeeds(grid("three"), ["--from", grid("three_old"), ...extentOf("rehearsal")]);
});
