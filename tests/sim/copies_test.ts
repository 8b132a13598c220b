// An agent whose shards have `copies`, and its changes, in the simulator. CHANGE_RUNS=300 runs more seeds.

import { assertAlmostEquals, assertLess } from "@std/assert";
import { passChange } from "../rigs/change.ts";
import { countWork } from "../rigs/copies.ts";
import { copyTrials } from "../rigs/member_trials.ts";

for (const [name, trial] of copyTrials) {
  Deno.test(`with copies, a change ${name}`, async () => void await passChange(trial, 1));
}

Deno.test("with copies, a write costs as many records on six boxes as on three", () => {
  const [three, six] = [3, 6].map((boxes) => countWork({ boxes, copies: 3, writes: 120 }));
  assertAlmostEquals(six.records / three.records, 1, 0.05);
  assertLess(six.busiest, 1.5);
});
