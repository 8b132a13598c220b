// Changes of the number of shards in the simulator. tests/nightly/apply_shards_test.ts has them all, with more seeds.

import { assertEquals } from "@std/assert";
import { withParts } from "../../agents/replicated/definitions.ts";
import { proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { executorRules } from "../../agents/replicated/rules.ts";
import { failChange, passChange } from "../rigs/change.ts";
import { shardChanges, shards, trials } from "./shards_trials.ts";

for (const [what, trial] of [...shardChanges].filter((_, index) => index % 3 === 0)) {
  Deno.test(what, async () => void await passChange(trial, 1));
}

Deno.test("canary: a message that goes by the old shard map is noticed", () => {
  const rules = { ...executorRules, ...proxyRules, shardAfterChange: (old: number) => old };
  const { verdict, seed } = failChange({
    ...trials["a counter"]([shards(2), shards(4)]),
    broken: { withParts: (definitions, grid) => withParts(definitions, grid, rules) },
  }, 100);
  console.log(`a message goes by the old shard map: seed ${seed}`);
  assertEquals(verdict, "safety");
});
