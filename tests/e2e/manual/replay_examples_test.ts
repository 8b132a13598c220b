// The check by a replay gives no false alarm: with each step in the sample, no example or built-in agent gets a warning.
// The templates of `ovid new` are in examples/own_agent/.

import { assert, assertEquals } from "@std/assert";
import { RecordingContext } from "../../../core/host/handlers/context.ts";
import { ReplaySample } from "../../../core/host/replay_check/replay_sample.ts";
import { unstoredEvent } from "../../../core/messages/unstored.ts";
import { gridScenario } from "../../../sim/grid/scenario.ts";
import { builtInScenarios } from "../../../sim/scenarios/registry.ts";
import { runScenario } from "../../../sim/search/run.ts";
import type { Scenario } from "../../../sim/search/scenario.ts";
import { loadSimulation, readSimulatedFile } from "../../../sim/simulate/load.ts";
import { projectPath } from "../shared/support.ts";

/** The grid files below a folder. Exercises and broken grids may have any mistake, and labs have scripts. */
function gridsIn(folder: string): string[] {
  return [...Deno.readDirSync(folder)].flatMap(({ name, isDirectory }) => {
    if (/^(\.|node_modules|package|tsconfig|deno|exercise|broken)|lab$/.test(name)) return [];
    const path = `${folder}/${name}`;
    return isDirectory ? gridsIn(path) : name.endsWith(".json") ? [path] : [];
  }).sort();
}

/** Runs a scenario with each step in the sample. The steps of a service get the simulator's replay, which fails the run. */
function forced(scenario: Scenario): { checked: number; warnings: unknown[] } {
  const { monitorOf } = ReplaySample.prototype;
  const { note } = RecordingContext.prototype;
  const result = { checked: 0, warnings: [] as unknown[] };
  ReplaySample.prototype.monitorOf = function (_name, step) {
    result.checked++;
    // The sample sees the context of a box, on which it runs `apply` again.
    const get = (_, name) => {
      const value = name === "checks" ? false : step[name];
      return typeof value === "function" ? value.bind(step) : value;
    };
    return (call) => this.check(call, new Proxy(step, { get }));
  };
  RecordingContext.prototype.note = function (event, detail) {
    if (event === unstoredEvent) result.warnings.push([this.self, detail]);
    note.call(this, event, detail);
  };
  try {
    const { failure = "" } = runScenario(scenario, 1n, { brief: true });
    if (
      /a replay of its records|is a query, and has|A restart would change|in place/.test(failure)
    ) result.warnings.push(failure);
    return result;
  } finally {
    ReplaySample.prototype.monitorOf = monitorOf;
    RecordingContext.prototype.note = note;
  }
}

Deno.test("no example gets a warning if each step is replayed", async () => {
  let checked = 0;
  for (const path of gridsIn(projectPath("examples"))) {
    const result = forced(gridScenario(await loadSimulation(await readSimulatedFile(path, {}))));
    assertEquals(result.warnings.slice(0, 3), [], path);
    checked += result.checked;
  }
  assert(checked > 1000, `only ${checked} steps were checked`);
});

Deno.test("no built-in agent gets a warning if each step is replayed", () => {
  for (const [name, scenario] of builtInScenarios) {
    assertEquals(forced(scenario).warnings.slice(0, 3), [], name);
  }
});
