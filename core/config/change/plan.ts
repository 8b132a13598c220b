// Plans the change from one grid to another (see ../../grid/change.ts). Every box plans it for itself, from the same texts.
//
//   add      new agents start, before anything leads to them
//   phases     agents go to other boxes, all at the same time; but those that pause meanwhile go afterwards, one by one
//   switch   routes and attrs change; only if agents are removed, so that nothing leads to them when they stop
//   last     the new grid

import { entering } from "../../grid/change.ts";
import type { AgentDefinition } from "../../definitions/define.ts";
import { assert } from "../../error.ts";
import type { AgentEntry, Grid } from "../../grid/grid.ts";
import { type AgentId, type BoxId, compareBytes } from "../../id.ts";
import { formerOf, groupOf, importerOf, proxyOn } from "../../grid/parts.ts";
import { differenceOf, type GridDifference, type WrittenGrid } from "./difference.ts";
import { withPresentServers } from "./gobby.ts";
import type { ChangeRefusal, EntryPlacement, Migration } from "./migration.ts";

/** One of the grids that a change goes through. */
export interface ChangeStage {
  readonly words: string;
  readonly grid: Grid;
  /** What must be done before the next stage; none for the last. */
  readonly tasks: readonly string[];
  /** The replicas whose groups the change has founded, up to this stage. */
  readonly founded: ReadonlySet<AgentId>;
}

export interface ChangePlan extends Pick<GridDifference, "words" | "losses"> {
  readonly from: Grid;
  /** Why the change cannot be applied. If there is any refusal, there are no stages. */
  readonly refusals: readonly ChangeRefusal[];
  /** The stages in order. The last one has the new grid. */
  readonly stages: readonly ChangeStage[];
}

/** @param definitions Those of the types that both files name. */
export function planChange(
  from: WrittenGrid,
  to: WrittenGrid,
  definitions: ReadonlyMap<string, AgentDefinition>,
): ChangePlan {
  const difference = differenceOf(from, to, definitions);
  const { words, losses, refusals } = difference;
  const stages = refusals.length > 0 ? [] : stagesOf(from.grid, to.grid, difference);
  return { from: from.grid, words, losses, refusals, stages };
}

function stagesOf(
  from: Grid,
  to: Grid,
  { before, after, migrations }: GridDifference,
): ChangeStage[] {
  const boxes = [...new Set([...from.boxes, ...to.boxes])].sort(compareBytes);
  const plugins = new Map([...from.plugins, ...to.plugins]);
  const added = [...after].filter(([name]) => !before.has(name));
  const placements = new Map<AgentId, EntryPlacement>([...before, ...added]);
  const founded = new Set(added.flatMap(([, { agents }]) => agents.map(({ id }) => id)));
  const stages: ChangeStage[] = [];
  const addStage = (words: string, tasks: readonly string[] = [], isUrgent = false) =>
    stages.push({
      words,
      grid: {
        ...to,
        agents: withPresentServers(agentsOf(placements, boxes), migrations),
        boxes,
        plugins,
      },
      tasks: isUrgent ? tasks : [...tasks, ...to.boxes.map(entering)],
      founded: new Set(founded),
    });

  addStage(added.length > 0 ? "start the new agents" : "tell the boxes");
  const pauses = ([, { phases }]: [AgentId, Migration]) => phases.some((phase) => phase.pauses);
  const together = [...migrations].filter((each) => !pauses(each));
  const alone = [...migrations].filter(pauses);
  for (const travellers of [together, ...alone.map((each) => [each])]) {
    for (let index = 0; travellers.some(([, { phases }]) => index < phases.length); index++) {
      const phases = travellers.flatMap(([name, { phases: { [index]: phase } }]) => {
        if (phase !== undefined) placements.set(name, phase);
        return phase ?? [];
      });
      for (const id of phases.flatMap(({ founds = [] }) => founds)) founded.add(id);
      const words = phases.map(({ words }) => words).join("; ");
      addStage(words, phases.flatMap(({ tasks }) => tasks), phases.some((phase) => phase.pauses));
    }
    for (const [name] of travellers) placements.set(name, after.get(name) as EntryPlacement);
  }
  if (before.keys().some((name) => !after.has(name))) {
    for (const [name, placed] of after) placements.set(name, placed);
    addStage("lead all routes away from the agents that go");
  }
  stages.push({ words: "run the new grid", grid: to, tasks: [], founded });
  assertNoneReturns([from, ...stages.map(({ grid }) => grid)]);
  return stages;
}

function agentsOf(
  placements: ReadonlyMap<AgentId, EntryPlacement>,
  boxes: readonly BoxId[],
): Map<AgentId, AgentEntry> {
  const agents = [...placements.values()].flatMap(({ agents }) => agents);
  const proxies = [...placements].flatMap(([name, { agents, proxy }]) =>
    boxes.flatMap((box): AgentEntry[] =>
      proxy === undefined || agents.some((each) => each.id === name && each.box === box)
        ? []
        : [{ ...proxy, id: proxyOn(box, name), box, routes: new Map() }]
    )
  );
  return new Map([...agents, ...proxies].map((entry) => [entry.id, entry]));
}

/**
 * Asserts that no agent leaves a box and later returns to it. A box that skipped the stages between
 * would keep data that the others have discarded.
 */
function assertNoneReturns(grids: readonly Grid[]): void {
  const lastSeen = new Map<string, number>();
  for (const [index, { agents }] of grids.entries()) {
    for (const { id, box } of agents.values()) {
      const place = `${id} on ${box}`;
      const isBack = (lastSeen.get(place) ?? index) < index - 1;
      assert(
        !isBack || id.endsWith(proxyOn(box, "" as AgentId)),
        `${place} never leaves and returns`,
      );
      lastSeen.set(place, index);
    }
  }
}

/** The groups of replicas that a change begins, and those that it ends. */
export function groupsIn({ from, stages }: Pick<ChangePlan, "from" | "stages">) {
  const before = groupsOf(from);
  const after = groupsOf(stages.at(-1)?.grid ?? from);
  return { begun: after.difference(before), ended: before.difference(after) };
}

function groupsOf({ agents }: Grid): Set<string> {
  const keepers = agents.values().filter(({ attrs }) => attrs["replicas"] !== undefined);
  return new Set(keepers.map(({ id }) => groupOf(id)).filter((group) => group !== ""));
}

/** The agents whose data a box no longer needs in a stage, by the names that the disk may have for them. */
export function discardedIn({ from, stages }: ChangePlan, stage: number, box: BoxId): AgentId[] {
  const grids = [from, ...stages.slice(0, stage + 1).map(({ grid }) => grid)];
  const isHere = (id: AgentId) => grids.at(-1)?.agents.get(id)?.box === box;
  const ids = grids.flatMap(({ agents }) => [...agents.values()])
    .filter((entry) => entry.box === box)
    .flatMap(({ id }) =>
      id.endsWith(formerOf("" as AgentId)) ? [id, id.slice(0, -4) as AgentId] : id
    );
  return [...new Set(ids)].filter((id) => ![id, formerOf(id), importerOf(id)].some(isHere));
}
