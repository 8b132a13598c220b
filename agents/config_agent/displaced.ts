// Whether a box may run a grid file that was edited by hand. Most edits take effect when the boxes restart, one after the
// other. One that separates an agent from its data must not:
//
// 1. The till runs on A. The file is edited to put it on B.
// 2. B restarts, and begins an empty till. Both tills acknowledge payments.
//
// So such a box goes on with the version that runs, until a change has moved the data. Real and simulated boxes share this.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { keepsData } from "../../core/contract/keeps_data.ts";
import { isMajority } from "../../core/grid/majority.ts";
import { entryOfData, formerOf, groupOf, roleOf, wholeType } from "../../core/grid/parts.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/** Data that a file would leave behind. */
export interface Displaced {
  /** The entry of the grid file that they belong to. */
  readonly name: string;
  readonly box: BoxId;
}

/** What a box knows of the others. Each answer is false where it does not know. */
export interface Evidence {
  /** Whether an agent of the version that the file is compared with runs, or has data that are about to be served. */
  isInUse(agent: AgentEntry): boolean;
  /** Whether an agent of that version has no data on its box. */
  isEmpty(agent: AgentEntry): boolean;
  /** Whether an agent of the file has its data on its box already, as after a change of that box's address. */
  hasArrived(agent: AgentEntry): boolean;
}

/** With this, only the two grids count. */
export const noEvidence: Evidence = {
  isInUse: () => false,
  isEmpty: () => false,
  hasArrived: () => false,
};

/** The entry of the grid file that the data of an agent belong to. */
export const nameOfData = ({ id, type }: AgentEntry): string =>
  roleOf(type) === "former" ? groupOf(id) : entryOfData(id);

/** The agents that store what somebody could miss. A client of a group does not. */
export function withData({ agents }: Grid, definitions: Definitions): AgentEntry[] {
  return [...agents.values()].filter(({ type }) => {
    const role = roleOf(type);
    const definition = definitions.get(wholeType(type));
    if (role === "replica" || role === "former") return definition !== undefined;
    return role === undefined && keepsData(definition) && definition?.type !== "vr_client";
  });
}

/**
 * The data that would stay behind if boxes ran `file` in place of `running`. An agent that the file lacks has none: its
 * box keeps them, and no other box serves it.
 *
 * @param definitions Those of the file.
 */
export function displacedBy(
  file: Grid,
  running: Grid,
  definitions: Definitions,
  evidence: Evidence,
): Displaced[] {
  const isAt = (grid: Grid, id: AgentId, box: BoxId) => grid.agents.get(id)?.box === box;
  const stays = ({ id, box }: AgentEntry) => isAt(file, id, box) || isAt(file, formerOf(id), box);
  // The replicas have taken the data of a former part.
  const before = withData(running, definitions).filter(({ type }) => roleOf(type) !== "former");
  const after = Map.groupBy(withData(file, definitions), nameOfData);
  const groups = Map.groupBy(before, ({ attrs }) => JSON.stringify(attrs["replicas"]));

  /** A group fills a replica that takes the place of a lost one. */
  function isReplaced({ box, attrs: { replicas } }: AgentEntry): boolean {
    if (replicas === undefined || file.boxes.includes(box)) return false;
    const group = groups.get(JSON.stringify(replicas)) ?? [];
    return isMajority(group.filter(stays).length, group.length);
  }

  return before.filter((agent) => {
    const successors = after.get(nameOfData(agent));
    if (successors === undefined || stays(agent)) return false;
    if (evidence.isInUse(agent)) return true;
    const isNew = ({ id, box }: AgentEntry) => !isAt(running, id, box);
    return !evidence.isEmpty(agent) && !isReplaced(agent) &&
      !successors.filter(isNew).some((each) => evidence.hasArrived(each));
  }).map((agent) => ({ name: nameOfData(agent), box: agent.box }));
}

/** The data that two running boxes have in different places. Neither version may then follow the other by hand. */
export function disputedBy(
  [ours, theirs]: readonly [Grid, Grid],
  definitions: Definitions,
  boxes: readonly BoxId[],
): Displaced[] {
  const evidence = { ...noEvidence, isInUse: ({ box }: AgentEntry) => boxes.includes(box) };
  if (displacedBy(theirs, ours, definitions, evidence).length === 0) return [];
  return displacedBy(ours, theirs, definitions, evidence);
}
