// Changes of the `boxes` of a replicated agent and of Gobby, in the simulator. CHANGE_RUNS=1000 runs more seeds.

import { assertEquals, assertLess, assertStringIncludes } from "@std/assert";
import type { ChangePlan } from "../../core/config/change/plan.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import type { History } from "../../sim/checker/history.ts";
import type { Model } from "../../sim/checker/model.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import {
  a,
  b,
  c,
  counting,
  d,
  e,
  f,
  failChange,
  passChange,
  scenarioOf,
  sums,
} from "../rigs/change.ts";
import { gobbyTrial, gobbyTrials, steadyClocks } from "../rigs/gobby_trials.ts";
import { memberTrials } from "../rigs/member_trials.ts";

for (const [name, trial] of memberTrials) {
  Deno.test(`a change ${name}`, async () => void await passChange(trial, 1));
}

for (const [name, trial] of gobbyTrials) {
  Deno.test(`a change ${name}`, async () => void await passChange(trial, 1, steadyClocks));
}

Deno.test("without faults, no request waits for a timeout while a group moves", () => {
  const workload = { ...counting().workload, clients: [2, 2], requests: [80, 80] };
  for (const [name, trial] of memberTrials.filter(([name]) => name.includes("to other boxes"))) {
    const scenario = scenarioOf({
      ...trial,
      model: sums as Model<unknown>,
      simulation: { workload },
    });
    let history: History | undefined;
    const play: Scenario["play"] = (stage) => (history = stage.history, scenario.play(stage));
    const changes = { without: faultNames, steps: [], sizes: { applyAt: 5, applyKilled: 0 } };
    assertEquals(runScenario({ ...scenario, play }, 1n, { changes }).verdict, "fine");
    const waitsUs = history?.calls().map(({ invokeUs, returnUs = Infinity }) =>
      returnUs - invokeUs
    );
    // The box of a client follows each stage up to 300 ms late.
    assertLess(Math.max(...waitsUs ?? [Infinity]), 400_000, name);
  }
});

Deno.test("canary: Gobby's new servers elect a master without the old ones", () => {
  const alone = (plan: ChangePlan): ChangePlan => ({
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
