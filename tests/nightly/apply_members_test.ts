// Many seeds of the changes that tests/sim/members_test.ts tries with one.
// Each night they are 1,120 for agents, and 1,020 for Gobby.

import { passChange } from "../rigs/change.ts";
import { gobbyTrials, steadyClocks } from "../rigs/gobby_trials.ts";
import { memberTrials } from "../rigs/member_trials.ts";
import { searchSize } from "../rigs/search_size.ts";

const [agentRuns, gobbyRuns] = [searchSize(4, 70), searchSize(4, 170)];

for (const [name, trial] of memberTrials) {
  Deno.test(`a change ${name}: ${agentRuns} seeds find nothing`, async () => {
    await passChange(trial, agentRuns);
  });
}

for (const [name, trial] of gobbyTrials) {
  Deno.test(`a change ${name}: ${gobbyRuns} seeds find nothing`, async () => {
    await passChange(trial, gobbyRuns, steadyClocks);
  });
}
