// The scenario of a grid change: the scenario of the first grid, with other grids applied in each
// run.

import { type AgentEntry, agentsOf, type Grid } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { keepsData } from "../../../core/contract/keeps_data.ts";
import { roleOf } from "../../../core/grid/parts.ts";
import { operated } from "../../grid/operated.ts";
import { Replicated, sparableDisks } from "../../workload/replicated.ts";
import { topologyOf } from "../../grid/network.ts";
import {
  exposureOf,
  gridScenario,
  type GridSimulation,
  modelOf,
  workloadOf,
} from "../../grid/scenario.ts";
import type { Workload } from "../../workload/workload.ts";
import { agreementIn } from "../upgrade/play.ts";
import {
  defineScenario,
  type Exposure,
  type Play,
  type Scenario,
  type Sizes,
  type Stage,
} from "../../search/scenario.ts";
import { ownAgentsOf } from "../../world/devices/activities.ts";
import { plainGrid } from "../../world/plain_grid.ts";
import type { World } from "../../world/world.ts";
import { type ChangeSequence, Plans, RunStages } from "./plans.ts";
import { aimsOf } from "./moments.ts";
import { changeSizes, Changing } from "./play.ts";
import { WrongFiles } from "./wrong_files.ts";

/** The grids of a run, and the "simulation" that holds for all of them. */
export interface ChangeSimulation extends ChangeSequence, Omit<GridSimulation, "grid" | "shown"> {
  /** Boxes that go down for good before the first change. */
  readonly lost?: readonly string[];
}

/** How long faults last: longer than in other runs, so that most changes run into faults. */
const safetyMs = [1500, 4000] as const;

/** @throws {RangeError} with a line for each reason, if a change would be refused. */
export function changeScenario(parts: ChangeSimulation): Scenario {
  const plans = new Plans(parts);
  const programs = plans.grids.map((grid) => ({ grid, definitions: plans.definitionsFor(grid) }));
  const versions = [plans.first, ...plans.all.map(({ to }) => to)]
    .map((grid) => ({ ...parts, grid, definitions: plans.definitionsFor(grid) }));
  const workload = workloadOf(versions[0] as GridSimulation, versions);
  const plain = versions.map((version) => gridScenario({ ...version, workload }));
  const types = new Map(workload.definitions?.map((each) => [each.type, each]));
  const stagesByClients = new Map<string, RunStages>();
  const stages = (sizes: Sizes<string>) => {
    const clients = workload.agents?.(sizes) ?? {};
    return stagesByClients.getOrInsertComputed(
      JSON.stringify(clients),
      () => new RunStages(plans, plainGrid(clients), types),
    );
  };
  const exposure = exposureFor(plans, versions, parts.lost ?? []);
  const { network } = parts.simulation;
  return defineScenario({
    ...plain[0] as Scenario,
    // A box that only a later grid has is no client's.
    ...network && { topology: topologyOf(network, versions.flatMap(({ grid }) => grid.boxes)) },
    sizes: { ...workload.sizes, ...changeSizes },
    safetyMs,
    grid: (sizes) => stages(sizes).first,
    laterGrid: (sizes) => stages(sizes).first,
    stages,
    definitions: new Map([...programs.flatMap(({ definitions }) => [...definitions]), ...types]),
    hasAlarms: plain.some(({ hasAlarms }) => hasAlarms),
    workFaults: plain.flatMap(({ workFaults = [] }) => workFaults),
    // No `coldStart`, because which groups exist depends on how far the change has come.
    spares: [...new Set(plain.flatMap(({ spares = [] }) => spares)), "coldStart"],
    exposure: () => exposure,
    play: (stage) => playOf(stage, parts, plans, workload, exposure),
  });
}

/** The faults that each box may get: only those that are allowed by every grid that has the box. */
function exposureFor(
  plans: Plans,
  versions: readonly GridSimulation[],
  lost: readonly string[],
): Exposure {
  const all = versions.map((version) => ({ ...exposureOf(version), grid: version.grid }));
  const allowed = (boxesOf: (exposure: Exposure) => readonly string[] | undefined) =>
    plans.boxes.filter((box) =>
      !lost.includes(box) &&
      all.every((each) => !each.grid.boxes.includes(box) || boxesOf(each)?.includes(box))
    );
  const groups = all.flatMap(({ groups }) => groups ?? []);
  const disks = allowed(({ disks }) => disks?.boxes);
  const affected = all.filter(({ grid }) => grid.boxes.some((box) => disks.includes(box)));
  const max = lost.length > 0 ? 0 : Math.min(...affected.map(({ disks }) => disks?.max ?? 0));
  return {
    victims: allowed(({ victims }) => victims),
    disks: { boxes: disks, max: Math.min(max, disks.length) },
    aims: aimsOf(plans),
    ...groups[0] && {
      groups: { ...groups[0], boxes: [...new Set(groups.flatMap(({ boxes }) => boxes))] },
    },
  };
}

function playOf(
  stage: Stage<string>,
  parts: ChangeSimulation,
  plans: Plans,
  workload: Workload,
  exposure: Exposure,
): Play {
  const { world, violated } = stage;
  const { lost = [] } = parts;
  const change = new Changing(stage, plans, lost);
  const play = workload.play(stage);
  const own = new OwnGrid(world, plans);
  const judges = new Map<Grid, Replicated>();
  const version = () => change.agreed?.to ?? plans.first;
  const replicated = (of = version()) =>
    judges.getOrInsertComputed(of, (grid) => new Replicated(world, grid, violated));
  let hasLostDisk = false;
  let hasAgreed: (() => boolean) | undefined;
  const groups = {
    bridged: () => [],
    mayLose(box: string) {
      const grid = change.settledGrid;
      if (!grid?.boxes.some((each) => each === box)) return false;
      // A box that is alone in the first grid would restart from that file, perhaps while no other
      // box can tell it of the change. The fault `olderFileNoDisk` covers this case, and waits
      // until one can.
      if (grid !== plans.first && plans.first.boxes.every((each) => each === box)) return false;
      // `GroupJudge` does not know which members the reconfigurers are about to ask for.
      const isShifting = grid.agents.values().some(({ type }) => roleOf(type) === "reconfigurer");
      // `GroupJudge` also does not know of a group that a later stage founds. That group needs a
      // majority of the disks that the change has named.
      const isFounding = version().agents.values()
        .some(({ id, type }) => roleOf(type) === "replica" && !grid.agents.has(id));
      if ((isShifting || isFounding) && hasLostDisk) return false;
      const may = exposure.disks?.boxes.includes(box) === true && replicated(grid).mayLose(box);
      hasLostDisk ||= may;
      return may;
    },
    get isWhole() {
      const grid = version();
      if (grid.boxes.some((box) => lost.includes(box))) return true;
      hasAgreed ??= agreementIn({ grid, definitions: plans.definitionsFor(grid) }, stage);
      return replicated().isWhole && hasAgreed();
    },
    conclude() {
      replicated().conclude();
      change.conclude();
    },
  };
  let isHealed = false;
  change.call = (box) => isHealed || play.call?.(box);
  const whole = operated(play, stage, {
    ...parts,
    grid: own,
    groups,
    model: modelOf(parts),
    sinceOf: (entry) => own.sinceOf(entry),
    agents: plans.grids.flatMap((grid) => [...ownAgentsOf(grid, plans.definitionsFor(grid))]),
  });
  const wrongFiles = new WrongFiles({
    stage,
    plans,
    change,
    broken: parts.broken?.starting,
    mayLose(box) {
      const grid = change.settledGrid;
      if (grid === undefined) return false;
      // If the grid limits how many disks are lost, the fault `lostDisk` uses up that limit.
      const maySpare = parts.simulation.faults.disks === undefined && lost.length === 0;
      if (!change.isAtRest) return maySpare && whole.mayLose?.(box) === true;
      if (play.mayLose?.(box) === false) return false;
      if (holdsNothing(box, grid, plans)) return true;
      const may = maySpare && sparableDisks(grid, plans.definitionsFor(grid)).includes(box) &&
        replicated(grid).mayLose(box);
      hasLostDisk ||= may;
      return may;
    },
  });
  change.restartFrom = (act) => wrongFiles.restartFrom(act);
  return {
    ...whole,
    change,
    healed(core) {
      isHealed = true;
      whole.healed?.(core);
    },
  };
}

/** Whether no agent of a box stores anything, in its journal or in files. */
function holdsNothing(box: BoxId, grid: Grid, plans: Plans): boolean {
  return agentsOf(grid, box).every(({ type }) => {
    const definition = plans.definitionsFor(grid).get(type);
    return roleOf(type) === "proxy" ||
      (!keepsData(definition) && !definition?.devices?.includes("file"));
  });
}

/**
 * A grid of the agents that the boxes run now, without the clients, and without the agents that a
 * later stage has ended.
 */
class OwnGrid implements Grid {
  readonly file = "";
  readonly plugins = new Map<string, string>();
  readonly boxes: Grid["boxes"];
  readonly #world: World;
  readonly #plans: Plans;
  #madeFrom: Grid | undefined;
  #agents = new Map<AgentId, AgentEntry>();
  readonly #since = new Map<AgentEntry, number>();

  constructor(world: World, plans: Plans) {
    this.#world = world;
    this.#plans = plans;
    this.boxes = plans.boxes;
  }

  get agents(): Grid["agents"] {
    const { grid } = this.#world;
    if (grid === this.#madeFrom) return this.#agents;
    this.#madeFrom = grid;
    this.#since.clear();
    const latest = this.#plans.grids[Math.max(...this.boxes.map((box) => this.#orderOf(box)))];
    const entries = [...latest?.agents.values() ?? []].flatMap(({ id, box }) => {
      const running = grid.agents.get(id);
      return running?.box === box ? [[id, running] as const] : [];
    });
    return this.#agents = new Map(entries);
  }

  sinceOf(entry: AgentEntry): number {
    return this.#since.getOrInsertComputed(
      entry,
      () => this.#plans.sinceOf(entry, this.#orderOf(entry.box)),
    );
  }

  #orderOf(box: string): number {
    return this.#world.staging?.orderOf(box) ?? 0;
  }
}
