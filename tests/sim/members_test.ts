// Changes of the `boxes` of a replicated agent and of Gobby, in the simulator. CHANGE_RUNS=1000 runs more seeds.

import { assertStringIncludes } from "@std/assert";
import type { Plan } from "../../core/config/change/plan.ts";
import { a, b, c, d, e, f, failChange, passChange } from "../rigs/change.ts";
import { gobbyTrial, gobbyTrials, steadyClocks } from "../rigs/gobby_trials.ts";
import { memberTrials } from "../rigs/member_trials.ts";

for (const [name, trial] of memberTrials) {
  Deno.test(`a change ${name}`, async () => void await passChange(trial, 1));
}

for (const [name, trial] of gobbyTrials) {
  Deno.test(`a change ${name}`, async () => void await passChange(trial, 1, steadyClocks));
}

Deno.test("canary: Gobby's new servers elect a master without the old ones", () => {
  const alone = (plan: Plan): Plan => ({
    ...plan,
    stages: plan.stages.map((stage) => {
      const agents = new Map(Array.from(stage.grid.agents, ([id, entry]) => {
        const { servers, electorates } = entry.attrs as Record<string, string[]>;
        if (electorates?.length !== 1 || electorates[0]?.includes(id)) return [id, entry];
        const others = servers?.filter((server) => !electorates[0]?.includes(server)) ?? [];
        return [id, {
          ...entry,
          attrs: { ...entry.attrs, electorates: [others], servers: others },
        }];
      }));
      return { ...stage, grid: { ...stage.grid, agents } };
    }),
  });
  const trial = gobbyTrial([{ boxes: [a, b, c] }, { boxes: [d, e, f] }]);
  const { failure } = failChange({ ...trial, broken: { plan: alone } }, 10, steadyClocks);
  assertStringIncludes(JSON.stringify(failure), "own the lease at once");
});
