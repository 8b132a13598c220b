// Searches each scenario for a fixed time, on all processors.

import { builtInScenarios } from "../../proofs/registry.ts";
import { searchSeeds } from "../rigs/search.ts";

const seconds = 120;

for (const name of builtInScenarios.keys()) {
  Deno.test(`${name}: ${seconds} s of seeds find nothing, and reach what they should`, () =>
    searchSeeds(name, ["--seconds", `${seconds}`]));
}
