// Runs every seed that ever failed, and the first few of each scenario. tests/nightly/search_test.ts searches for others.

import { assertEquals } from "@std/assert";
import { parseSeed } from "../../core/random.ts";
import { runScenario } from "../../sim/runs/run.ts";
import { parseScript } from "../../sim/faults/script.ts";
import { builtInScenarios } from "../../sim/scenarios/registry.ts";
import { searchSize } from "../rigs/search_size.ts";

const seedsTwice = searchSize(2, 30);

/** The lines of seeds.txt: scenario, seed, script, and what had failed. */
function readSeeds(text: string): [scenario: string, seed: bigint, script: string, what: string][] {
  return text.split("\n").filter((line) => !/^\s*(#|$)/.test(line)).map((line) => {
    const [, scenario = "", seed = "", script = "", what = ""] =
      /^(\S+)\s+(\d+)(?: --script=(\S+))?\s+#\s*(.+)$/.exec(line) ?? [];
    if (what === "") throw new SyntaxError(`Cannot read ${JSON.stringify(line)} of seeds.txt`);
    return [scenario, parseSeed(seed), script, what];
  });
}

for (
  const [name, seed, script, what] of readSeeds(
    Deno.readTextFileSync(new URL("./seeds.txt", import.meta.url)),
  )
) {
  Deno.test(`seeds.txt: ${name} ${seed}, once ${what}`, () => {
    const scenario = builtInScenarios.get(name);
    if (scenario === undefined) throw new Error(`There is no scenario ${name}`);
    const changes = { script: parseScript(script) };
    const { verdict, failure } = runScenario(scenario, seed, { changes });
    assertEquals(verdict, "fine", failure);
  });
}

for (const [name, scenario] of builtInScenarios) {
  Deno.test(`${name}: the first ${seedsTwice} seeds are fine, with the same hash twice`, () => {
    for (let seed = 1n; seed <= seedsTwice; seed++) {
      const result = runScenario(scenario, seed);
      assertEquals(result.verdict, "fine", result.failure);
      assertEquals(runScenario(scenario, seed), result);
    }
  });
}
