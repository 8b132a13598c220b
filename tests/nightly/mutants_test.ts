// Samples of the mutants of all protocols, drawn from the seed of this run.

import { assertAllNoticed } from "../rigs/mutants.ts";
import { testSeed } from "../rigs/seed.ts";

const draw = ["--draw", `${testSeed}`];

Deno.test("the tests alone notice every mutant that harmless.txt does not explain", () =>
  assertAllNoticed(600, ["--seeds", "0", ...draw]));

Deno.test("so do tests and simulations together", () =>
  assertAllNoticed(40, ["--seeds", "20", ...draw, "agents/vr", "agents/lease"]));
