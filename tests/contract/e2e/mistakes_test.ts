// A beginner's mistakes in a service, on real boxes.

import { deployments } from "../deployments.ts";
import { testMistakes } from "../mistakes.ts";

for (const where of ["one box", "three boxes"] as const) {
  testMistakes("real", where, deployments[where]);
}
