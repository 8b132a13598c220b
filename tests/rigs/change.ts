// Runs seeds of a change in the simulator: under all faults, with crashes aimed at every stage and task, with an applier
// that may be killed, and with a rival. A run is fine if its history is linearizable, its invariants hold, the replicas
// of the last grid agree, and every box that is not lost has finished the change.
//
//   passChange({ grids: [{ n: counterOn({ box: a }) }, { n: counterOn({ boxes: [a, b, c] }) }] }, 20)
//
// CHANGE_RUNS=1000 runs more seeds, and CHANGE_SEED=7 begins with that one. A failure is shrunk with CHANGE_SHRINK=1.

import { assert } from "@std/assert";
import { z } from "zod";
import { builtIns } from "../../agents/registry.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { changeScenario, type ChangeSimulation } from "../../sim/rehearsal/change/scenario.ts";
import type { Model } from "../../sim/checker/model.ts";
import type { Changes } from "../../sim/search/plan.ts";
import { formatFailure } from "../../sim/report/report.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { shrink, shrunkStoryLines } from "../../sim/search/shrink.ts";
import { isFailure, Summary } from "../../sim/report/summary.ts";
import type { World } from "../../sim/world/world.ts";

export const [a, b, c, d, e, f] = [1, 2, 3, 4, 5, 6].map((port) => `127.0.0.1:${port}`) as [
  string,
  string,
  string,
  string,
  string,
  string,
];

/** Has the type `./counter.ts` in every trial. */
export const keyedCounter: AgentDefinition = defineAgent({
  type: "counter",
  doc: "A sum for each key.",
  attrs: z.object({ label: z.string().optional() }),
  keyedBy: "key",
  protocol: {
    add: z.object({ key: z.string(), amount: z.int() }),
    read: z.object({ key: z.string() }),
    total: z.object({ total: z.int() }),
  },
  requests: { add: "total" },
  queries: { read: "total" },
  record: z.int(),
  durable: () => ({ total: 0 }),
  apply: (durable, amount) => void (durable.total += amount),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.append(amount);
      ctx.answer({ type: "total", total: durable.total });
    },
    read: ({ durable }, _, ctx) => ctx.answer({ type: "total", total: durable.total }),
  },
});

/** An entry of a grid file for {@linkcode keyedCounter}. */
export const counterOn = (place: object) => ({ type: "./counter.ts", ...place });

export const sums: Model<number> = {
  initial: () => 0,
  apply(before, operation) {
    const total = before + ((operation as { amount?: number }).amount ?? 0);
    return { state: total, result: { type: "total", total } };
  },
  encode: String,
  partition: (operation) => (operation as { key: string }).key,
};

/** The "simulation" in which clients add and read at one agent. */
export const counting = (to = "counter") => ({
  workload: {
    type: "mail",
    to,
    messages: [
      { message: { type: "add", key: "{key}", amount: "{amount}" }, answers: ["total"] },
      { message: { type: "read", key: "{key}" }, answers: ["total"] },
    ],
    keys: [1, 6],
  },
});

/** A grid file: its text, or its "agents". */
type GridText = string | object;

export interface Trial extends
  Partial<
    Pick<ChangeSimulation, "model" | "workload" | "invariants" | "standIns" | "lost" | "broken">
  > {
  /** The grid that runs first, and those that are applied one after the other. */
  readonly grids: readonly GridText[];
  /** What the rival applies; default: the same as the first change. */
  readonly rival?: GridText;
  /** By their names in the grids, beside the built-in ones and `./counter.ts`. */
  readonly types?: { readonly [type: string]: AgentDefinition };
  /** As in a grid file; default: {@linkcode counting} at `counter`, judged by {@linkcode sums}. */
  readonly simulation?: object;
  /** More checks at the end of each run. */
  readonly conclude?: (world: World) => void;
}

export function written(file: GridText) {
  const text = typeof file === "string" ? file : JSON.stringify({ agents: file });
  const { grid, draft, problems } = parseGrid(text, "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return { grid, draft };
}

export function scenarioOf(
  { grids, rival, types = {}, simulation, conclude, ...parts }: Trial,
): Scenario {
  const scenario = changeScenario({
    name: "change",
    invariants: [],
    ...simulation === undefined && parts.workload === undefined &&
      { model: sums as Model<unknown> },
    ...parts,
    versions: grids.map(written),
    rival: rival === undefined ? undefined : written(rival),
    definitions: new Map([...builtIns, ["./counter.ts", keyedCounter], ...Object.entries(types)]),
    simulation: simulationSchema.parse(simulation ?? counting()),
  });
  return {
    ...scenario,
    play(stage) {
      const play = scenario.play(stage);
      return { ...play, conclude: () => (play.conclude?.(), conclude?.(stage.world)) };
    },
  };
}

/** Runs seeds, all of which must be fine. Returns how often each mark was counted. */
export async function passChange(trial: Trial, runs: number, changes: Changes = {}) {
  const scenario = scenarioOf(trial);
  const summary = new Summary(scenario);
  const first = BigInt(Deno.env.get("CHANGE_SEED") ?? 1);
  const end = first + BigInt(Deno.env.get("CHANGE_RUNS") ?? runs);
  for (let seed = first; seed < end; seed++) {
    let result = runScenario(scenario, seed, { changes });
    summary.add(result);
    if (!isFailure(result)) continue;
    if (Deno.env.get("CHANGE_SHRINK")) {
      ({ changes } = await shrink(scenario, seed, changes, { seedsMax: 0, runsMax: 300 }));
      result = runScenario(scenario, seed, { changes, storyLines: shrunkStoryLines });
    }
    throw new Error(formatFailure({ scenario, name: "change", showsParts: true }, result, changes));
  }
  assert(20 * summary.verdicts.unknown <= summary.runs, "too many histories are too hard to judge");
  return (mark: string) => summary.tallies.get(mark)?.count ?? 0;
}

/** The first failure of a canary, which must come within so many seeds. */
export function failChange(trial: Trial, runs: number, changes: Changes = {}): Result {
  const scenario = scenarioOf(trial);
  for (let seed = 1n; seed <= runs; seed++) {
    const result = runScenario(scenario, seed, { changes, brief: true });
    if (isFailure(result)) return result;
  }
  throw new Error(`${runs} seeds are fine`);
}
