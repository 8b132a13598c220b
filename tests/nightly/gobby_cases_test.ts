// The exact cases of Gobby, and proof that they catch the mistakes that they are for.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { gobbyLimits } from "../../agents/gobby/machine/limits.ts";
import { type GobbyRules, gobbyRules } from "../../agents/gobby/rules.ts";
import { gobbyAgents } from "../../sim/scenarios/gobby/grid.ts";
import { runScenario } from "../../sim/search/run.ts";
import { gobbyCases } from "../../sim/scenarios/gobby/cases.ts";
import { caseScenarios } from "../../sim/scenarios/registry.ts";
import { withAgents } from "../rigs/with_agents.ts";

Deno.test("caseScenarios has every case of Gobby", () => {
  assertEquals([...caseScenarios.keys()].filter((name) => name.startsWith("gobby-")), [
    "gobby-1s1c",
    "gobby-3s1c",
    "gobby-3s3c-normal",
    "gobby-3s3c-delay",
    "gobby-3s3c-drop",
    "gobby-5s10c-normal",
    "gobby-5s10c-drop",
    "gobby-far",
  ]);
});

for (const scenario of gobbyCases) {
  // As many as the mistakes below need at most. The cases with ten clients have tens of thousands of events each.
  const seeds = scenario.name.includes("5s") ? 5n : 20n;
  Deno.test(`${scenario.name}: ${seeds} seeds, all fine`, () => {
    for (let seed = 1n; seed <= seeds; seed++) {
      const { verdict, failure } = runScenario(scenario, seed);
      assertEquals(verdict, "fine", `ovid sim ${scenario.name} ${seed}: ${failure}`);
    }
  });
}

/** The verdict of a case with a broken rule, from the first seed that fails. */
function failureOf(name: string, broken: Partial<GobbyRules>): string {
  const agents = gobbyAgents({ rules: { ...gobbyRules, ...broken } }, gobbyLimits);
  const scenario = withAgents(caseScenarios.get(`gobby-${name}`), ...agents);
  for (let seed = 1n; seed <= 20n; seed++) {
    const { verdict, failure = "" } = runScenario(scenario, seed);
    if (verdict !== "fine") return `${verdict}: ${failure}`;
  }
  return "fine";
}

Deno.test("gobby-3s3c-drop notices a request that is carried out twice", () => {
  const remember: GobbyRules["remember"] = (clients, mark, result) =>
    gobbyRules.remember(clients, { ...mark, request: mark.request - 1 }, result);
  assertStringIncludes(failureOf("3s3c-drop", { remember }), "safety: counter1 goes from");
});

Deno.test("gobby-1s1c notices a token that is not the lock's, and a watch that tells nothing", () => {
  assertStringIncludes(failureOf("1s1c", { tokenOf: (_token, now) => Math.floor(now) }), "safety");
  assertStringIncludes(failureOf("1s1c", { isNews: () => false }), "liveness");
});
