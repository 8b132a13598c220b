// Many seeds of the changes that tests/sim/members_test.ts tries with one: 1,120 for agents, and 1,020 for Gobby.

import { passChange } from "../rigs/change.ts";
import { gobbyTrials, steadyClocks } from "../rigs/gobby_trials.ts";
import { memberTrials } from "../rigs/member_trials.ts";

for (const [name, trial] of memberTrials) {
  Deno.test(`a change ${name}: 70 seeds find nothing`, async () => {
    await passChange(trial, 70);
  });
}

for (const [name, trial] of gobbyTrials) {
  Deno.test(`a change ${name}: 170 seeds find nothing`, async () => {
    await passChange(trial, 170, steadyClocks);
  });
}
