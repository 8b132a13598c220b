// The protocols that `ovid sim compare` names: grid files, replicas and scenarios. Each gives a
// scenario for each point of a sweep.

import type { GridFile } from "../../../admin/grid_file.ts";
import { slashed } from "../../../box/system.ts";
import { simulationSchema } from "../../../core/config/simulation.ts";
import { valueAt } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { messageOf, OvidError } from "../../../core/error.ts";
import { validate } from "../../../core/schema/schema.ts";
import { oneOf, quote } from "../../../core/text/wording.ts";
import {
  attrIn,
  type Axis,
  formatPoint,
  isAttr,
  type SweepPoint,
  withPoint,
  withValue,
} from "../../../sim/compare/axes.ts";
import { shapeOf } from "../../../sim/grid/check.ts";
import { gridScenario, type GridSimulation } from "../../../sim/grid/scenario.ts";
import { comparedScenario, type GridOutline } from "../../../sim/scenarios/group/compare.ts";
import { comparable } from "../../../sim/scenarios/registry.ts";
import { namesOf } from "../../../sim/scenarios/suite.ts";
import type { Scenario } from "../../../sim/search/scenario.ts";
import { HandlerWatch } from "../../grid/handler_watch.ts";
import { type ParsedArguments, UsageError } from "../../shell/command.ts";
import { findScenario, findVariant } from "../call.ts";
import { loadWatched, readSimulatedGrid } from "../grid_scenario.ts";

export interface ComparedProtocol {
  /** As the command line has it. */
  readonly operand: string;
  /** The operand without its leading folders. */
  readonly name: string;
  /** Set if it is a replica, and no grid or scenario. */
  readonly replica?: AgentDefinition;
  /** @throws {UsageError} if it cannot run with these values. */
  scenarioAt(point: SweepPoint): Promise<Scenario>;
}

/** A grid file whose values can be changed. */
interface VariedGrid {
  /** The names of its entries, as the file has them. */
  readonly entries: readonly string[];
  at(point: SweepPoint): Promise<GridSimulation & GridOutline>;
}

/** The grid whose place replicas take if the comparison has none. */
const plainText = JSON.stringify({
  agents: { r: { count: 3 } },
  simulation: {
    model: "kv",
    workload: {
      type: "mail",
      to: "r",
      clients: [2, 10],
      requests: [20, 60],
      messages: [{ kind: "get", key: "{key}" }, { kind: "put", key: "{key}", value: "{value}" }]
        .map((operation) => ({ message: { type: operation.kind }, operation })),
    },
  },
});

function plainAt(point: SweepPoint): GridOutline {
  const { agents, simulation } = JSON.parse(withPoint(plainText, point));
  return { boxes: namesOf("b", agents.r.count), simulation: simulationSchema.parse(simulation) };
}

async function readVaried(
  path: string,
  call: ParsedArguments,
  watch: HandlerWatch,
): Promise<VariedGrid> {
  const file = await readSimulatedGrid(path, call);
  await loadWatched(file, watch);
  // A file that has only agents has no place for a simulation.
  const text = file.source.agentsPath.length > 0
    ? file.text
    : `{"agents":${withValue(file.text, [["$schema"], undefined])}}`;
  return {
    entries: Object.keys(JSON.parse(text).agents),
    async at(point) {
      const varied = { text: withPoint(text, point), warn: () => {} };
      const read = point.length === 0 ? file : await readSimulatedGrid(path, call, varied);
      const loaded = await loadWatched(read, watch);
      for (const [name] of point) requireEffect(name, read);
      const boxes = [...read.draft.agents.values()].flatMap(({ box, boxes }) => boxes ?? box ?? []);
      return { ...loaded, boxes: [...new Set(boxes)] };
    },
  };
}

/** @throws {RangeError} if an axis names an attr that its agent's schema drops unread. */
function requireEffect(axis: string, file: GridFile): void {
  for (const { id, memberOf = id, attrs } of file.draft.agents.values()) {
    const [, path] = attrIn(axis, [memberOf]) ?? [];
    const schema = shapeOf(id, file)?.attrs;
    if (path === undefined || schema === undefined) continue;
    const without = JSON.parse(withValue(JSON.stringify(attrs), [path, undefined]));
    const [read, unset] = [attrs, without].map((each) => validate(schema, each));
    if (!read?.ok || !unset?.ok || valueAt(read.value, path) !== undefined) return;
    if (JSON.stringify(read.value) !== JSON.stringify(unset.value)) return;
    throw new RangeError(`the type of ${memberOf} has no attr ${quote(path.join("."))}`);
  }
}

/** The attrs that a point gives the replicas of this name. */
function attrsAt(point: SweepPoint, name: string) {
  const text = point.reduce((before, [axis, value]) => {
    const [, path] = attrIn(axis, [name]) ?? [];
    return path === undefined ? before : withValue(before, [path, value]);
  }, "{}");
  return JSON.parse(text);
}

/** Short names for operands: each path keeps its file, and as few folders as tell all apart, at least one. */
function shortNamesOf(operands: readonly string[]): string[] {
  const paths = operands.map((each) => slashed(each).split("/"));
  for (let kept = 2;; kept++) {
    const names = paths.map((path) => path.slice(-kept).join("/"));
    if (new Set(names).size === names.length) return names;
    if (paths.every(({ length }) => length <= kept)) {
      throw new UsageError("Cannot compare a protocol with itself. Name each only once");
    }
  }
}

/** Says in an error for which protocol and values it has come. */
const explaining =
  (operand: string, build: ComparedProtocol["scenarioAt"]): ComparedProtocol["scenarioAt"] =>
  async (point) => {
    try {
      return await build(point);
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof OvidError)) throw error;
      const values = point.length === 0 ? "" : ` with ${formatPoint(point).join(" ")}`;
      throw new UsageError(`Cannot compare ${operand}${values}: ${messageOf(error)}`);
    }
  };

/**
 * Loads the protocols of a comparison. Replicas take the place of the first grid's agents.
 *
 * @throws {UsageError} if they cannot have the same clients, or an axis applies to none of them.
 */
export async function loadProtocols(
  operands: readonly string[],
  axes: readonly Axis[],
  call: ParsedArguments,
): Promise<ComparedProtocol[]> {
  const watch = new HandlerWatch();
  const grids = new Map<string, VariedGrid>();
  const replicas = new Map<string, AgentDefinition>();
  const scenarios = new Map<string, Scenario>();
  for (const operand of operands) {
    const replica = comparable.get(operand) ?? await findVariant(operand);
    if (replica !== undefined) replicas.set(operand, replica);
    else if (operand.endsWith(".json")) grids.set(operand, await readVaried(operand, call, watch));
    else scenarios.set(operand, await findScenario(operand, call));
  }
  requireComparable([...scenarios.keys()], [...replicas.keys()], axes);
  requireAgents(axes, [...grids.values().flatMap(({ entries }) => entries), ...replicas.keys()]);
  const [firstGrid] = grids.values();
  const names = shortNamesOf(operands);
  return operands.map((operand, at) => {
    const replica = replicas.get(operand);
    const scenarioAt = explaining(operand, async (point) => {
      if (replica !== undefined) {
        const surroundings = await firstGrid?.at(point) ?? plainAt(point);
        return comparedScenario(replica.type, replica, surroundings, attrsAt(point, operand));
      }
      const grid = await grids.get(operand)?.at(point);
      const scenario = grid === undefined ? scenarios.get(operand) as Scenario : gridScenario(grid);
      if (point.some(([name]) => name === "clients") && !("clients" in scenario.sizes)) {
        throw new RangeError("it has no workload, and its agents declare no requests");
      }
      return scenario;
    });
    return { operand, name: names[at] ?? operand, ...replica && { replica }, scenarioAt };
  });
}

/** A scenario makes its own grid and clients, which nothing else can share or change. */
function requireComparable(
  [scenario]: readonly string[],
  [replica]: readonly string[],
  [axis]: readonly Axis[],
): void {
  if (scenario === undefined) return;
  const expected = `expected grid files, ${[...comparable.keys()].join(", ")} or their variants`;
  if (replica !== undefined) {
    throw new UsageError(
      `Cannot compare ${replica} with ${scenario}: they have different clients, ${expected}`,
    );
  }
  if (axis !== undefined) {
    throw new UsageError(`Cannot vary ${axis.name} in the scenario ${scenario}, ${expected}`);
  }
}

function requireAgents(axes: readonly Axis[], agents: readonly string[]): void {
  const stray = axes.find(({ name }) => isAttr(name) && attrIn(name, agents) === undefined);
  if (stray === undefined) return;
  throw new UsageError(
    `Cannot vary ${stray.name}: it names no agent, expected ${
      oneOf([...new Set(agents)])
    } before the dot`,
  );
}
