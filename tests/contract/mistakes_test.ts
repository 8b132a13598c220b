// A beginner's mistakes in a service, in the simulator.

import { slow } from "../rigs/slow.ts";
import { deployments } from "./deployments.ts";
import { testMistakes } from "./mistakes.ts";

testMistakes("simulated", "one box", deployments["one box"]);
for (const where of ["three boxes", "shards"] as const) {
  testMistakes("simulated", where, deployments[where], slow.test);
}
