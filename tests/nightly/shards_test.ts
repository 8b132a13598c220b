// Many seeds of the changes that tests/sim/change_shards_test.ts tries with one: 1,000 for each kind of agent.

import { passChange } from "../rigs/change.ts";
import { shardChanges } from "../sim/shards_trials.ts";

for (const [what, trial] of shardChanges) {
  Deno.test(`${what}: 167 seeds find nothing`, async () => void await passChange(trial, 167));
}
