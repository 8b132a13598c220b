// The report of a failure in a user's protocol, for the example's Raft.

import { assertMatch, assertNotMatch } from "@std/assert";
import raft from "../../examples/own_agent/raft.ts";
import type { View } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { formatFailure } from "../../sim/report/report.ts";
import { runScenario } from "../../sim/search/run.ts";
import { loadSimulation, readSimulatedFile } from "../../sim/simulate/load.ts";
import { projectPath } from "../e2e/shared/support.ts";

const file = await readSimulatedFile(projectPath("examples", "own_agent", "raft.json"), {});
const parts = await loadSimulation(file);

function reportOf(always: (view: View) => undefined, seed: bigint): string {
  const invariants = [{ name: "it.ts", invariant: { doc: "It holds.", always } }];
  const scenario = gridScenario({ ...parts, invariants });
  return formatFailure({ scenario, name: "raft.json" }, runScenario(scenario, seed), {});
}

Deno.test("the failure of a protocol names agents, and shows their durable fields", () => {
  for (let seed = 1n; seed <= 8n; seed++) {
    const report = reportOf((view) => {
      if (view.of(raft).some(({ state }) => state.commit > 0)) throw new Error("It has committed");
    }, seed);
    assertMatch(report, /n\d {2}durable\.term=\d+ /);
    assertMatch(report, /durable\.log=\[.*\{"term":\d+,/);
    assertMatch(report, /=> n\d: commit=[1-9]/);
    assertNotMatch(report, /127\.0|synced \d|wakes|< {2}line|> {2}print/);
  }
});

Deno.test("an error in an invariant's code is not reported as a broken protocol", () => {
  const report = reportOf((view) => Object(view).missing.field, 1n);
  assertMatch(report, /ERROR IN AN INVARIANT.*\n.*TypeError.*protocol_story_test\.ts:\d+/);
  assertNotMatch(report, /SAFETY|is broken|expected:/);
});
