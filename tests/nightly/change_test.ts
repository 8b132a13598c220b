// Many seeds of the changes that tests/sim/change_test.ts tries with a few.

import { passChange } from "../rigs/change.ts";
import { mixedChanges, plainChanges } from "../sim/change_trials.ts";

for (const [what, trial] of Object.entries({ ...plainChanges, ...mixedChanges })) {
  const runs = what in plainChanges ? 1000 : 200;
  Deno.test(`a change ${what}: ${runs} seeds find nothing`, async () => {
    await passChange(trial, runs);
  });
}
