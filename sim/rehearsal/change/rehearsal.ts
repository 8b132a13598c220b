// The rehearsal of a change between two grid files. A "simulation" describes one grid, and may not
// hold during the change to another. If it cannot, the change is made without clients, and the new
// grid is simulated by itself.

import type { WrittenGrid } from "../../../core/config/change/difference.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type AgentEntry, type Grid, ownNameOf, typeOf } from "../../../core/grid/grid.ts";
import { agentId } from "../../../core/id.ts";
import { roleOf } from "../../../core/grid/parts.ts";
import { withGeneratedStandIns } from "../../workload/generated_stand_ins.ts";
import { exposureOf, gridScenario, type GridSimulation } from "../../grid/scenario.ts";
import type { Workload } from "../../workload/workload.ts";
import type { Scenario } from "../../search/scenario.ts";
import { ownAgentsOf, ownAgentsOfAll } from "../../world/devices/activities.ts";
import { differenceOf } from "../../../core/text/difference.ts";
import type { StandIn, StandIns } from "../../world/devices/stand_in.ts";
import { changeScenario } from "./scenario.ts";
import { assert } from "../../../core/error.ts";

/** A grid file with its code. */
export interface RehearsedGrid
  extends WrittenGrid, Pick<GridSimulation, "definitions" | "stackOf"> {
  /** The grid's "simulation" with its modules; undefined if the grid has none. */
  readonly parts?: Omit<GridSimulation, "grid" | "definitions"> | undefined;
}

export interface ChangeOptions {
  /** Boxes that go down for good before the change. */
  readonly lost?: readonly string[];
  /** Whether the change is made without clients, whatever the grids are like. */
  readonly isIdle?: boolean | undefined;
}

export interface ChangeRehearsal {
  readonly scenario: Scenario;
  readonly isIdle: boolean;
  /**
   * Why the rehearsal has no clients; undefined if it has some, or if only `isIdle` turned them
   * off.
   */
  readonly whyIdle: string | undefined;
  /** Makes the scenario of the old grid alone; undefined if the clients ask none of its agents. */
  before(): Scenario | undefined;
  /** Makes the scenario of the new grid alone; undefined if it has no "simulation". */
  after(): Scenario | undefined;
}

const noClients: Workload = {
  sizes: {},
  play: () => ({ committed: () => 0, mayLackAnswers: true, done: () => true }),
};

/**
 * The rehearsal under the "simulation" of the new grid, or else that of the old one.
 *
 * @throws {RangeError} with a line for each reason, if the change would be refused.
 */
export function rehearsalOfChange(
  old: RehearsedGrid,
  next: RehearsedGrid,
  options: ChangeOptions = {},
): ChangeRehearsal {
  const given = next.parts ?? old.parts;
  assert(given !== undefined, "one of the grids has a simulation");
  const standIns = standInsOf(old, next);
  const parts = { ...given, ...standIns && { standIns } };
  const stackOf: GridSimulation["stackOf"] = (type, error) =>
    (next.definitions.has(type) ? next : old).stackOf?.(type, error);
  const whyIdle = whyNoClients({ ...old, ...parts }, old, next);
  const isIdle = whyIdle !== undefined || options.isIdle === true;
  const { model: _module, simulation: { model: _name, ...unjudged }, ...others } = parts;
  const simulation = { ...unjudged, sometimes: [] };
  const scenario = changeScenario({
    ...isIdle ? { ...others, simulation, workload: noClients, invariants: [] } : parts,
    stackOf,
    versions: [old, next],
    definitions: new Map([...old.definitions, ...next.definitions]),
    lost: options.lost ?? [],
  });
  return {
    scenario: isIdle ? { ...scenario, advice: () => [] } : scenario,
    isIdle,
    whyIdle,
    before: () => scenarioBefore(withFittingClients({ ...old, ...parts }, next)),
    after: () => next.parts && gridScenario({ ...next, ...next.parts }),
  };
}

/**
 * Removes the scripted clients if the old grid lacks some agent, since they may ask any new agent.
 */
function withFittingClients(old: GridSimulation, next: RehearsedGrid): GridSimulation {
  const agents = ownAgentsOf(old.grid, old.definitions);
  if (ownAgentsOf(next.grid, next.definitions).keys().every((name) => agents.has(name))) return old;
  return { ...old, scriptedClients: [], simulation: { ...old.simulation, scriptedClients: [] } };
}

function scenarioBefore(parts: GridSimulation): Scenario | undefined {
  const { simulation, simulation: { workload }, grid } = parts;
  if (typeof workload === "string" || workload.type !== "mail") return gridScenario(parts);
  const to = [workload.to].flat().filter((name) => typeOf(agentId(name), grid) !== undefined);
  if (to.length === 0) return undefined;
  return gridScenario({ ...parts, simulation: { ...simulation, workload: { ...workload, to } } });
}

/**
 * Why the simulation's clients could not work through even a correct change; undefined if they can.
 */
function whyNoClients(running: GridSimulation, old: RehearsedGrid, next: RehearsedGrid) {
  const { workload, faults: { spares } } = running.simulation;
  const { victims = [] } = exposureOf(running);
  const hasSpares = (["kill", "powerCut"] as const).every((kind) => spares.includes(kind));
  // Only an agent that the faults may kill is expected to survive losing its volatile state.
  const fragile = [...old.grid.agents.values()].find((entry) =>
    roleOf(entry.type) !== "proxy" && restarts(entry, next.grid) &&
    (hasSpares || !victims.includes(entry.box))
  );
  if (fragile !== undefined) {
    return `the change restarts ${ownNameOf(fragile)}, which "faults" keeps from being killed`;
  }
  // A simulated typist notices a crash of the box, but not a restart of the agent.
  const isMail = typeof workload === "object" && workload.type !== "terminal";
  const typedAt = isMail
    ? undefined
    : [...old.grid.agents.values()].find((entry) =>
      old.definitions.get(entry.type)?.devices?.includes("terminal") && restarts(entry, next.grid)
    );
  if (typedAt !== undefined) return `the change restarts ${typedAt.id}, which has a terminal`;
  const terminals = typeof workload === "object" && !isMail ? workload.agents : [];
  const added = terminals.find((id) => !old.grid.agents.has(agentId(id)));
  if (added !== undefined) return `the clients type at ${added}, which the change adds`;
  const removed = [...old.draft.agents.keys()].find((id) => !next.draft.agents.has(id));
  if (next.parts !== undefined || removed === undefined) return undefined;
  return `only the old grid has a "simulation", which may need ${removed}`;
}

/** Whether an agent is still in the next grid, but restarts there and loses its volatile state. */
function restarts(entry: AgentEntry, grid: Grid): boolean {
  const after = grid.agents.get(entry.id);
  if (after === undefined) return typeOf(ownNameOf(entry), grid) !== undefined;
  return after.box !== entry.box || differenceOf(entry.attrs, after.attrs) !== undefined;
}

/**
 * The stand-ins of both grids. If an agent is only in a grid without a "simulation", all of its
 * activities fail.
 */
function standInsOf(old: RehearsedGrid, next: RehearsedGrid): StandIns | undefined {
  const absent = ownAgentsOfAll([old, next])
    .flatMap(([name, { activities }]) =>
      activities === undefined ? [] : [[name, absentSystem(activities)] as const]
    );
  const played = withGeneratedStandIns(
    ownAgentsOfAll([next, old].filter(({ parts }) => parts)),
    { ...old.parts?.standIns, ...next.parts?.standIns },
  );
  const all = { ...Object.fromEntries(absent), ...played };
  return Object.keys(all).length > 0 ? all : undefined;
}

function absentSystem(declared: NonNullable<AgentDefinition["activities"]>): StandIn {
  const fail = () => {
    throw new Error("no stand-in plays it");
  };
  const activities = Object.fromEntries(Object.keys(declared).map((name) => [name, fail]));
  return { name: "no stand-in", state: () => undefined, activities };
}
