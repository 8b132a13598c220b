// Builds the `Exhibit` of each scenario that `ovid play` offers. This module runs in the browser, in
// the program that cli/sim/play.ts puts together.

import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import type { Simulation } from "../../core/config/simulation.ts";
import { decodeData } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { hints } from "../../sim/scenarios/hints.ts";
import { builtInScenarios, caseScenarios } from "../../sim/scenarios/registry.ts";
import type { Exhibit } from "../../web/viewer/play.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import type { Invariant } from "../../sim/checks/invariant.ts";
import type { Model } from "../../sim/checker/model.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { StandIns } from "../../sim/world/devices/stand_in.ts";
import type { ScriptedClient } from "../../sim/workload/scripted_client.ts";
import type { Workload } from "../../sim/workload/workload.ts";

/** The show of a built-in scenario, or of a case. */
export function builtInShow(name: string): Exhibit[] {
  const scenario = builtInScenarios.get(name) ?? caseScenarios.get(name);
  return scenario === undefined
    ? []
    : [{ ...scenarioShow(name, scenario), showsInternals: true, ...hints[name] }];
}

export function scenarioShow(name: string, scenario: Scenario): Exhibit {
  return { name, title: scenario.name, hint: scenario.doc, scenario };
}

/**
 * A grid file, as the command line has read it, and the default exports of the modules that it
 * names.
 */
export interface GridParts {
  readonly name: string;
  /** The grid, written by `encodeData`. */
  readonly grid: string;
  readonly simulation: Simulation;
  readonly types: { readonly [type: string]: AgentDefinition };
  readonly workload?: Workload;
  readonly scriptedClients?: readonly ScriptedClient[];
  readonly model?: Model<unknown>;
  readonly standIns?: StandIns;
  readonly invariants: { readonly [path: string]: Invariant };
}

export function gridShow(path: string, { types, invariants, ...parts }: GridParts): Exhibit {
  const grid = decodeData(parts.grid) as unknown as Grid;
  const definitions = withParts(new Map([...builtIns, ...Object.entries(types)]), grid);
  const named = Object.entries(invariants).map(([name, invariant]) => ({ name, invariant }));
  const scenario = gridScenario({ ...parts, grid, definitions, invariants: named });
  const { clients: [, clients] = [0, 0], requests: [, requests] = [0, 0] } = scenario.sizes;
  return {
    ...scenarioShow(path, scenario),
    title: scenario.doc,
    hint: "Kill a box, cut a link, take a disk, and see what the clients are told.",
    // At most three clients, so that a viewer can follow them, each with the most requests.
    sizes: clients === 0 ? {} : { clients: Math.min(3, clients), requests },
  };
}
