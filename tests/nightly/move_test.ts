// Many seeds of the moves that tests/sim/move_test.ts tries with a few: 1,050 in all.

import { passChange } from "../rigs/change.ts";
import { moves } from "../sim/move_trials.ts";

for (const [way, grids] of Object.entries(moves)) {
  Deno.test(`an agent moves ${way}: 150 seeds find nothing`, async () => {
    await passChange({ grids }, 150);
  });
}
