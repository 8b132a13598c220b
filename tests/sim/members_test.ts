// Changes of the `boxes` of a replicated agent, in the simulator. tests/nightly/members_test.ts runs many more seeds.

import { passChange } from "../rigs/change.ts";
import { memberTrials } from "../rigs/member_trials.ts";

for (const [name, trial] of memberTrials) {
  Deno.test(`a change ${name}`, async () => void await passChange(trial, 2));
}
