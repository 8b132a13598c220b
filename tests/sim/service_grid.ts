// Simulates small services whose agents are given as definitions, on one box or on three.

import { assert } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { type FaultKind, faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Invariant } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { makePlan } from "../../sim/search/plan.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { StandIns } from "../../sim/world/devices/stand_in.ts";
import { withSmallLimits } from "../rigs/small_limits.ts";

export interface Service {
  /** Each is named after its type. Clients send the first one `go`, which it answers with `ok`. */
  readonly agents: readonly AgentDefinition[];
  readonly invariant: Invariant;
  readonly standIns?: StandIns;
  readonly isReplicated?: boolean;
  /** Where the first agent runs, as in a grid file. */
  readonly place?: object;
  readonly faults?: object;
}

export function scenarioOf(
  { agents, invariant, standIns, isReplicated, place, faults = {} }: Service,
): Scenario {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const first = isReplicated ? { boxes } : place;
  const entries = agents.map(({ type }, index) => [type, {
    type: `./${type}.ts`,
    ...index === 0 && first ? first : { box: `127.0.0.1:${10 + index}` },
  }]);
  const { grid } = parseGrid(JSON.stringify({ agents: Object.fromEntries(entries) }), "grid.json");
  assert(grid !== undefined);
  const types = new Map(agents.map((each) => [`./${each.type}.ts`, withSmallLimits(each)]));
  const messages = [{ message: { type: "go", key: "{key}" }, answers: ["ok"] }];
  const workload = { type: "mail", to: agents[0]?.type, messages, requests: [8, 12] };
  return gridScenario({
    name: "service",
    grid,
    definitions: withParts(types.set(vrClient.type, vrClient), grid),
    simulation: simulationSchema.parse({ workload, faults, livenessMs: 30_000 }),
    invariants: [{ name: "it", invariant }],
    ...standIns && { standIns },
  });
}

/** The changes that leave a seed no other steps than those of one fault. */
export function changesFor(scenario: Scenario, seed: bigint, only: FaultKind) {
  const without = faultNames.filter((kind) => ![only, "kill", "pause", "idle"].includes(kind));
  const { schedule } = makePlan(scenario, seed);
  return { without, steps: schedule.flatMap(({ id, act }) => act.kind === only ? id : []) };
}

/** The runs of the first seeds, one by one. With `only`, they have no other steps, and those without any are left out. */
export function* runsOf(service: Service, seeds: number, only?: FaultKind): Generator<Result> {
  const scenario = scenarioOf(service);
  for (let seed = 1n; seed <= seeds; seed++) {
    const changes = only && changesFor(scenario, seed, only);
    if (changes === undefined) yield runScenario(scenario, seed);
    else if (changes.steps.length > 0) yield runScenario(scenario, seed, { changes });
  }
}

/** The first failure of these runs, or "". */
export const failureOf = (runs: Iterable<Result>): string =>
  Iterator.from(runs).find(({ failure }) => failure)?.failure ?? "";
