// Many seeds of the changes that tests/sim/wrong_files_test.ts tries with a few.

import { passChange } from "../rigs/change.ts";
import { searchSize } from "../rigs/search_size.ts";
import { onlyRestarts, wrongFileTrials } from "../sim/wrong_file_trials.ts";

const runs = searchSize(10, 200);

for (const [what, trial] of Object.entries(wrongFileTrials)) {
  Deno.test(`boxes restart from wrong files while ${what}: ${runs} seeds find nothing`, async () => {
    await passChange(trial, runs);
    await passChange(trial, runs, onlyRestarts);
  });
}
