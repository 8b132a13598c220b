// Many seeds of the moves that tests/sim/move_test.ts tries with a few: each night, 1,050 in all.

import { passChange } from "../rigs/change.ts";
import { searchSize } from "../rigs/search_size.ts";
import { moves } from "../sim/move_trials.ts";

const runs = searchSize(12, 150);

for (const [way, grids] of Object.entries(moves)) {
  Deno.test(`an agent moves ${way}: ${runs} seeds find nothing`, async () => {
    await passChange({ grids }, runs);
  });
}
