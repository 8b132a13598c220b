// Many seeds of the changes that tests/sim/change_test.ts tries with one.

import { passChange } from "../rigs/change.ts";
import { searchSize } from "../rigs/search_size.ts";
import { mixedChanges, plainChanges } from "../sim/change_trials.ts";

for (const [what, trial] of Object.entries({ ...plainChanges, ...mixedChanges })) {
  const runs = what in plainChanges ? searchSize(30, 1000) : searchSize(10, 200);
  Deno.test(`a change ${what}: ${runs} seeds find nothing`, async () => {
    await passChange(trial, runs);
  });
}
