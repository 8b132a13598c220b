// The grids that the boxes of a run go through: each stage of each change, with the config agents
// and the clients of the run. A box is always started with the first grid file that names it, so it
// knows of a change only from its disk. wrong_files.ts has the exceptions.

import { asNew } from "../../../agents/new_group.ts";
import { withParts } from "../../../agents/replicated/definitions.ts";
import { onDisk, readConfigAgent, withConfigAgents } from "../../../agents/config_agent/on_box.ts";
import type { displacedAtStart, missedChange } from "../../../agents/config_agent/starting.ts";
import { configAgent } from "../../../agents/config_agent/config_agent.ts";
import { hasTakenPart } from "../../../agents/stored_replica.ts";
import {
  type ChangeProgress,
  configAgentOn,
  configAgentType,
  fingerprintOf,
} from "../../../core/grid/change.ts";
import type { WrittenGrid } from "../../../core/config/change/difference.ts";
import { placedAfter } from "../../../core/config/change/placed.ts";
import { type ChangePlan, discardedIn, planChange } from "../../../core/config/change/plan.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { assert } from "../../../core/error.ts";
import type { AgentEntry, Grid } from "../../../core/grid/grid.ts";
import { type BoxId, compareBytes } from "../../../core/id.ts";
import { groupOf, nameOfProxy, proxyOn, roleOf } from "../../../core/grid/parts.ts";
import { withClients } from "../../grid/scenario.ts";
import type { GridStages, ImagesByAgent, Setting } from "../../world/staging.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/**
 * The rules by which a box decides what to run at its start. Canaries replace them by broken ones.
 */
export interface StartingRules {
  readonly missedChange: typeof missedChange;
  readonly displacedAtStart: typeof displacedAtStart;
}

/** The grid files that a run applies, one after another. */
export interface ChangeSequence {
  /**
   * The grid that runs first, and those that are applied after it, each when the one before is
   * finished.
   */
  readonly versions: readonly WrittenGrid[];
  /**
   * A grid that another operator applies at the time of the first change. If it wins, no further
   * change follows.
   */
  readonly rival?: WrittenGrid | undefined;
  /** The definitions of the types that any of the files names. */
  readonly definitions: Definitions;
  /** For canaries: broken replacements for parts of the real code. */
  readonly broken?: {
    readonly withParts?: (definitions: Definitions, grid: Grid) => Definitions;
    readonly plan?: (plan: ChangePlan) => ChangePlan;
    readonly configAgent?: AgentDefinition;
    readonly starting?: Partial<StartingRules>;
  };
}

/** One change that a run may make. */
export interface PlannedChange {
  readonly number: number;
  readonly from: Grid;
  readonly to: Grid;
  /** The target grid's fingerprint. */
  readonly fingerprint: string;
  /** The fingerprints of the versions before `from`. */
  readonly earlier: readonly string[];
  readonly plan: ChangePlan;
  /** The `Setting.order` of the change's first stage. */
  readonly order: number;
}

/** The name of a stage in reports, which count stages from 1. */
export function stageName(number: number, stage: number): string {
  const name = stage < 0 ? "its wait" : `stage ${stage + 1}`;
  return number > 1 ? `${name} of change ${number}` : name;
}

/** The changes of a sequence, planned once for all runs. */
export class Plans {
  readonly first: Grid;
  readonly changes: readonly PlannedChange[];
  readonly rival: PlannedChange | undefined;
  /** The changes, and the rival if there is one. */
  readonly all: readonly PlannedChange[];
  /** The first grid and the grids of all stages, indexed by `Setting.order`. */
  readonly grids: readonly Grid[];
  readonly boxes: readonly BoxId[];
  readonly #sequence: ChangeSequence;
  readonly #whole: Definitions;
  readonly #definitions = new Map<Grid, Definitions>();

  /** @throws {RangeError} with a line for each reason, if a change would be refused. */
  constructor(sequence: ChangeSequence) {
    const { rival, definitions, broken } = sequence;
    const versions: WrittenGrid[] = [];
    for (const file of sequence.versions) {
      versions.push(placedAfter(versions.at(-1) ?? file, file));
    }
    const [first, ...later] = versions;
    assert(first !== undefined && later.length > 0, "a change has two grids");
    this.#sequence = sequence;
    this.#whole = new Map([...definitions].filter(([type]) => roleOf(type) === undefined));
    const grids = [first.grid];
    const planned = (from: WrittenGrid, to: WrittenGrid, number: number): PlannedChange => {
      const sound = planChange(from, to, this.#whole);
      const reasons = sound.refusals.map(({ found }) => found);
      if (reasons.length > 0) throw new RangeError(reasons.join("\n"));
      const plan = broken?.plan?.(sound) ?? sound;
      const order = grids.length;
      grids.push(...plan.stages.map(({ grid }) => grid));
      const fingerprint = fingerprintOf(to.grid);
      const earlier = versions.slice(0, number - 1).map(({ grid }) => fingerprintOf(grid));
      return { number, from: from.grid, to: to.grid, fingerprint, earlier, plan, order };
    };
    this.first = first.grid;
    this.changes = later.map((to, index) => planned(later[index - 1] ?? first, to, index + 1));
    this.rival = rival && planned(first, placedAfter(first, rival), 1);
    this.all = [...this.changes, ...this.rival ? [this.rival] : []];
    this.grids = grids;
    this.boxes = [...new Set(grids.flatMap(({ boxes }) => boxes))].sort(compareBytes);
  }

  /** The planned change that a box's progress refers to. */
  of({ change: { number, to } }: ChangeProgress): PlannedChange {
    const found = this.all.find((each) =>
      each.number === number && each.fingerprint === to.fingerprint
    );
    assert(found !== undefined, "boxes agree only on what was proposed");
    return found;
  }

  /** The definitions for one of {@linkcode grids}. The definitions of parts depend on the grid. */
  definitionsFor(grid: Grid): Definitions {
    const { broken } = this.#sequence;
    return this.#definitions.getOrInsertComputed(grid, () =>
      new Map([
        ...(broken?.withParts ?? withParts)(this.#whole, grid),
        [configAgentType, broken?.configAgent ?? configAgent],
      ]));
  }

  /**
   * The first stage since which an agent has been on its box without a break; for an executor,
   * since which its group has existed.
   */
  sinceOf(entry: AgentEntry, order: number): number {
    const isSame = ({ id, type, box }: AgentEntry) =>
      type === entry.type &&
      (roleOf(type) === "executor"
        ? groupOf(id) === groupOf(entry.id)
        : id === entry.id && box === entry.box);
    const before = (order: number) => order === this.rival?.order ? 0 : order - 1;
    let since = order;
    while (this.grids[before(since)]?.agents.values().some(isSame)) since = before(since);
    return since;
  }
}

/** The grid stages of a run with these clients, which live on boxes of their own. */
export class RunStages implements GridStages {
  readonly all: Grid;
  /** The first grid, with every box that takes part at some time. */
  readonly first: Grid;
  readonly #plans: Plans;
  readonly #clients: Grid;
  readonly #types: Definitions;

  /** @param types The definitions of the clients' agents. */
  constructor(plans: Plans, clients: Grid, types: Definitions) {
    this.#plans = plans;
    this.#clients = clients;
    this.#types = types;
    const boxes = [...plans.boxes, ...clients.boxes].sort(compareBytes);
    this.first = { ...this.#withClients(plans.first), boxes };
    const agents = new Map(plans.grids.flatMap((grid) => [...this.#withClients(grid).agents]));
    this.all = { ...this.first, agents };
  }

  settingOf(
    box: BoxId,
    progress: ChangeProgress | undefined,
    images: ImagesByAgent,
    isNew = false,
  ): Setting {
    const plans = this.#plans;
    const planned = progress && plans.of(progress);
    const stage = progress && planned?.plan.stages[progress.stage];
    const file = [plans.first, ...plans.all.map(({ to }) => to)]
      .find(({ boxes }) => boxes.includes(box)) ?? plans.first;
    const definitions = new Map([
      ...plans.definitionsFor(stage?.grid ?? plans.first),
      ...this.#types,
    ]);
    let grid = stage?.grid ?? (isNew ? asNew(plans.first, definitions) : plans.first);
    // A new box runs nothing before the change is agreed.
    if (stage === undefined && (file !== plans.first || progress !== undefined)) {
      grid = { ...file, agents: new Map() };
    }
    const order = planned && stage ? planned.order + progress.stage : 0;
    const title = stage &&
      { stage: stageName(progress.change.number, progress.stage), words: stage.words };
    const shared = { definitions, order, number: progress?.change.number ?? 0 };
    if (this.#clients.boxes.includes(box)) {
      const { boxes } = this.first;
      return { ...shared, grid: { ...this.#withClients(grid), boxes }, discarded: [] };
    }
    if (progress !== undefined && stage !== undefined) {
      grid = onDisk(grid, definitions, {
        box,
        stored: { ...readConfigAgent(box, images.get(configAgentOn(box))), progress },
        founded: stage.founded,
        hasTakenPart: (replica) => hasTakenPart(replica, definitions, images),
      });
    }
    const own = { box, fingerprint: fingerprintOf(file) };
    return {
      grid: this.#withClients(withConfigAgents(grid, own, progress)),
      discarded: planned && stage ? discardedIn(planned.plan, progress.stage, box) : [],
      ...shared,
      ...title && { title },
    };
  }

  /** Adds the clients to a grid. Their boxes get the same proxies as all other boxes. */
  #withClients(grid: Grid): Grid {
    const proxies = [...grid.agents.values()].flatMap((proxy) => {
      const name = nameOfProxy(proxy.box, proxy.id);
      if (name === undefined) return [];
      return this.#clients.boxes.map((box) => ({ ...proxy, id: proxyOn(box, name), box }));
    });
    return withClients(grid, this.#clients, proxies.map((proxy) => [proxy.id, proxy]));
  }
}
