// The rehearsal of an upgrade: the scenario of the new grid, in which every box begins with the old
// grid's code.

import { asNew } from "../../../agents/new_group.ts";
import { withParts } from "../../../agents/replicated/definitions.ts";
import { copyData, type Data } from "../../../core/data/data.ts";
import { mapValues } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type AgentEntry, agentsOf, type Grid } from "../../../core/grid/grid.ts";
import { agentId } from "../../../core/id.ts";
import { partType, proxyOn, roleOf, wholeType } from "../../../core/grid/parts.ts";
import { anything, type Schema, validate } from "../../../core/schema/schema.ts";
import { withCallbacks } from "../../workload/callback_sender.ts";
import { generatedWorkload } from "../../workload/generated.ts";
import { withGeneratedStandIns } from "../../workload/generated_stand_ins.ts";
import { declaredIn, mailWorkload } from "../../workload/mail.ts";
import {
  exposureOf,
  gridScenario,
  type GridSimulation,
  withAskers,
  workloadOf,
} from "../../grid/scenario.ts";
import { terminalWorkload } from "../../workload/terminal.ts";
import type { Workload } from "../../workload/workload.ts";
import { defineScenario, type Scenario, type Sizes } from "../../search/scenario.ts";
import { ownAgentsOfAll } from "../../world/devices/activities.ts";
import { differenceOf } from "../../../core/text/difference.ts";
import type { StackOf } from "../../world/thrown.ts";
import { consensusOf } from "../../world/upgrade.ts";
import { groupsIn, upgradeTest } from "./groups.ts";
import type { GridProgram } from "../../world/definitions.ts";
import { findMismatches } from "./mismatch.ts";
import { rehearsed, upgradeCallsRange } from "./play.ts";
import {
  mailTransition,
  type ProgramVersion,
  terminalTransition,
  withholdingNewRequests,
} from "./requests.ts";
import { completeWhole } from "../../../core/schema/updates/updates.ts";
import { answerBodyFor } from "../../../core/schema/fields/message.ts";

/** The grid that an upgrade begins with. */
export interface OldRelease extends ProgramVersion {
  /** See `WorldOptions.stackOf`. */
  readonly stackOf?: StackOf;
}

/** A scenario, and what its user should know about it, a sentence each. */
export interface Rehearsal {
  readonly scenario: Scenario;
  readonly notices: readonly string[];
}

/**
 * A compaction threshold at which most boxes have a snapshot of the old code, and some have none.
 */
const compactBytesMin = 64;

/**
 * How long faults last: longer than in other runs, since clients wait for requests that restarts
 * lose.
 */
const safetyMs = [1000, 4000] as const;

/**
 * After how many operations a replica makes a checkpoint. With the default, no run would have one.
 */
const checkpointRange = [2, 60] as const;

/**
 * The rehearsal of the upgrade from `old` to `next`.
 *
 * @throws {RangeError} with a line for each reason, if the upgrade cannot be rehearsed.
 */
export function rehearsalOf(next: GridSimulation, old: OldRelease): Rehearsal {
  const mismatches = findMismatches(old, next);
  if (mismatches.length > 0) {
    const rule =
      "A rehearsal changes code, attrs and routes: both grids need the same agents on the same boxes";
    throw new RangeError([...mismatches, rule].join("\n"));
  }
  const { workload: clients, notices } = workloadFor(next, old);
  const workload = withCallbacks(clients, {
    ...next,
    versions: [old, next],
    isUpgraded: upgradeTest(next),
  });
  const standIns = withGeneratedStandIns(ownAgentsOfAll([next, old]), next.standIns);
  const plain = gridScenario({
    ...next,
    ...standIns && { standIns },
    workload,
    shown: asUpgraded(next, old),
    definitions: withOpenProxies(next.definitions, next, old),
  });
  const oldTypes = withOpenProxies(oldDefinitions(next, old), old, next);
  for (const definition of workload.definitions ?? []) oldTypes.set(definition.type, definition);
  const hasReplicas = groupsIn(next).length > 0;
  const boxes = upgradedBoxes(next, old);
  const firstGrid = asNew(old.grid, old.definitions);
  const oldGrid = (grid: Grid, sizes: Sizes<string>) =>
    withCheckpoints(withAskers(grid, workload, sizes), old, sizes);
  const scenario = defineScenario({
    ...plain,
    sizes: {
      ...plain.sizes,
      upgradeCalls: upgradeCallsRange,
      ...hasReplicas ? { checkpoint: checkpointRange } : {},
    },
    compactBytesMin,
    safetyMs,
    grid: (sizes) => withCheckpoints(plain.grid(sizes), next, sizes),
    laterGrid: (sizes) => withCheckpoints(withAskers(next.grid, workload, sizes), next, sizes),
    old: (sizes) => ({
      boxes,
      grid: oldGrid(firstGrid, sizes),
      laterGrid: oldGrid(old.grid, sizes),
      definitions: oldTypes,
      stackOf: old.stackOf ?? (() => undefined),
    }),
    play: (stage) => rehearsed(plain.play(stage), stage, next, old),
  });
  return { scenario, notices: [...notices, ...restartNotices(next, boxes)] };
}

/** The boxes to upgrade: all except those that must not crash and have nothing new to run. */
function upgradedBoxes(next: GridSimulation, old: GridProgram): readonly string[] {
  const { victims } = exposureOf(next);
  const isSame = ({ id, type, attrs, routes }: AgentEntry) => {
    const before = old.grid.agents.get(id);
    return before !== undefined &&
      old.definitions.get(before.type) === next.definitions.get(type) &&
      differenceOf([before.attrs, before.routes], [attrs, routes]) === undefined;
  };
  const boxes = next.grid.boxes.filter((box) =>
    victims?.includes(box) ||
    !agentsOf(next.grid, box).every((agent) => roleOf(agent.type) === "proxy" || isSame(agent))
  );
  return boxes.length > 0 ? boxes : next.grid.boxes;
}

/**
 * Warns of upgraded boxes that the grid's faults never kill, since a restart may lose their state.
 */
function restartNotices(next: GridSimulation, boxes: readonly string[]): string[] {
  const { victims = boxes } = exposureOf(next);
  const { spares } = next.simulation.faults;
  const spared = boxes.filter((box) => spares.includes("kill") || !victims.includes(box));
  if (spared.length === 0) return [];
  const loss = "an upgrade restarts a box: its agents keep only their durable state";
  return [`"faults" keeps ${spared.join(", ")} from being killed, but ${loss}`];
}

/**
 * The new grid's workload, adapted to the old code. A workload module can check `World.oldBoxes`.
 */
function workloadFor(
  next: GridSimulation,
  old: ProgramVersion,
): { workload: Workload; notices: readonly string[] } {
  const { workload: settings } = next.simulation;
  if (typeof settings === "string") {
    return { workload: next.workload ?? workloadOf(next), notices: [] };
  }
  const isOver = upgradeTest(next);
  if (settings.type === "generated") {
    return { workload: generatedWorkload(settings, [old, next], isOver), notices: [] };
  }
  if (settings.type === "terminal") {
    const { transition, notices } = terminalTransition(settings, old);
    return {
      workload: terminalWorkload(settings, next.grid, { lines: transition, isOver }),
      notices,
    };
  }
  const { transition, notices } = mailTransition(settings, old, next);
  if (transition.before.length > 0) {
    const declared = declaredIn(settings, [old, next]);
    return { workload: mailWorkload(settings, declared, { ...transition, isOver }), notices };
  }
  throw new RangeError(
    "the old code knows none of the messages of the new grid's workload, so it would have no data to upgrade: " +
      'add one to "messages" that it knows',
  );
}

/**
 * Each definition in the old grid, with the one that replaces it. A part counts as its whole agent.
 */
function replacements(next: GridProgram, old: GridProgram) {
  return [...old.grid.agents.values()].flatMap(({ id, type: part }) => {
    const type = wholeType(part);
    const before = old.definitions.get(type);
    const after = next.definitions.get(
      wholeType(next.grid.agents.get(id)?.type ?? ""),
    );
    return before === undefined || after === undefined ? [] : [{ type, before, after }];
  });
}

function oldDefinitions(next: GridProgram, old: GridProgram): GridProgram["definitions"] {
  const { agents, boxes } = old.grid;
  const isClient = (id: string) =>
    !agents.has(agentId(id)) && !boxes.some((box) => agents.has(proxyOn(box, agentId(id))));
  const types = new Map<string, AgentDefinition>();
  for (const { type, before, after } of replacements(next, old)) {
    types.set(type, before === after ? before : withholdingNewRequests(before, after, isClient));
  }
  return withParts(types, old.grid);
}

/**
 * Lets proxies accept the messages of both versions. A simulated agent may send only what its
 * protocol has, but a proxy passes on the messages of an executor, which may run the other version.
 */
function withOpenProxies(
  definitions: GridProgram["definitions"],
  own: GridProgram,
  other: GridProgram,
): Map<string, AgentDefinition> {
  const all = new Map(definitions);
  for (const { type, after } of replacements(other, own)) {
    const proxy = definitions.get(partType(type, "proxy"));
    if (proxy === undefined) continue;
    const either = mapValues(after.protocol, (second, name): Schema<unknown> => {
      const first = proxy.protocol[name] ?? second;
      const accept: Schema<unknown>["~standard"]["validate"] = (message) => {
        const schema = validate(first, answerBodyFor(first, message)).ok ? first : second;
        return schema["~standard"].validate(answerBodyFor(schema, message));
      };
      return { "~standard": { version: 1, vendor: "ovid", validate: accept } };
    });
    const protocol = { ...proxy.protocol, ...either };
    // The executor has checked a call by its own version.
    const calls = mapValues({ ...proxy.calls, ...after.calls }, (_, agent) => {
      const requests = { ...proxy.calls?.[agent]?.requests, ...after.calls?.[agent]?.requests };
      return { requests, protocol: mapValues(requests, () => anything) };
    });
    all.set(partType(type, "proxy"), { ...proxy, protocol, calls });
  }
  return all;
}

/**
 * Invariants are written for the new code, so they see an old state as its `upgrade` would make it.
 */
function asUpgraded(next: GridProgram, old: GridProgram): NonNullable<GridSimulation["shown"]> {
  const all = replacements(next, old);
  return ({ type, version, derived: { updates } = {} }, state) => {
    const after = all.find(({ before }) => before.type === type && before.version === version)
      ?.after;
    if (after === undefined || (after.version === version && after.derived?.updates === updates)) {
      return state;
    }
    try {
      const durable: Data = copyData(Reflect.get(state, "durable"));
      const current = after.version === version ? durable : after.upgrade?.(durable, version);
      completeWhole(after, current);
      return current === undefined ? undefined : { ...state, durable: current };
    } catch {
      // Hide this state. The upgrade of its box will fail with a better message.
      return undefined;
    }
  };
}

/** Lets the replicas make checkpoints in a short run, unless the grid says how often. */
function withCheckpoints(
  grid: Grid,
  { definitions }: GridProgram,
  { checkpoint }: Sizes<string>,
): Grid {
  if (checkpoint === undefined) return grid;
  const often = { checkpointOperations: checkpoint, keepOperations: checkpoint };
  const agents = new Map(grid.agents);
  for (const [id, entry] of grid.agents) {
    if (consensusOf(definitions.get(entry.type)) === undefined) continue;
    agents.set(id, { ...entry, attrs: { ...often, ...entry.attrs } });
  }
  return { ...grid, agents };
}
