// Many seeds of every change of the shards. tests/sim/change_shards_test.ts tries some of them with one.
// Each night they are 1,000 for each kind of agent.

import { passChange } from "../rigs/change.ts";
import { searchSize } from "../rigs/search_size.ts";
import { shardChanges } from "../sim/shards_trials.ts";

const runs = searchSize(4, 167);

for (const [what, trial] of shardChanges) {
  Deno.test(`${what}: ${runs} seeds find nothing`, async () => void await passChange(trial, runs));
}
