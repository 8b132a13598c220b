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
import { hasDisposableData, keepsData, mayStore } from "../../core/contract/keeps_data.ts";
import { isMajority } from "../../core/grid/majority.ts";
import { entryOfData, formerOf, groupOf, roleOf, wholeType } from "../../core/grid/parts.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/** Data that a file would leave behind. */
export interface Displaced {
  /** The entry of the grid file that they belong to. */
  readonly name: string;
  readonly box: BoxId;
  /** Set if the file lacks that entry, and adds this one of the same type on other boxes. */
  readonly renamedTo?: string;
}

/** The agents that have data on each of some boxes. */
export type Holdings = ReadonlyMap<BoxId, ReadonlySet<string>>;

/** What a box knows of the others. Each answer but the first is false where it does not know. */
export interface PeerKnowledge {
  /** Whether an agent of the version that the file is compared with has data on its box; undefined if that is not known. */
  hasData(agent: AgentEntry): boolean | undefined;
  /** Whether an agent of that version runs, or has data that are about to be served. */
  isInUse(agent: AgentEntry): boolean;
  /** Whether an agent of the file has run already, by an edit after that version. */
  hasRun(agent: AgentEntry): boolean;
  /** Whether an agent of that version has no data on its box. */
  isEmpty(agent: AgentEntry): boolean;
  /** Whether an agent of the file has its data on its box already, as after a change of that box's address. */
  hasArrived(agent: AgentEntry): boolean;
}

/** With this, only the two grids count. */
export const noEvidence: PeerKnowledge = {
  hasData: () => undefined,
  isInUse: () => false,
  hasRun: () => false,
  isEmpty: () => false,
  hasArrived: () => false,
};

/** The entry of the grid file that the data of an agent belong to. */
export const nameOfData = ({ id, type }: AgentEntry): string =>
  roleOf(type) === "former" ? groupOf(id) : entryOfData(id);

/**
 * The agents that store what somebody could miss. A client of a group does not.
 *
 * @param hasData Adds agents whose definitions do not show that, such as one with an alarm.
 */
export function withData(
  { agents }: Grid,
  definitions: Definitions,
  hasData: PeerKnowledge["hasData"] = noEvidence.hasData,
): AgentEntry[] {
  return [...agents.values()].filter((entry) => {
    const role = roleOf(entry.type);
    const definition = definitions.get(wholeType(entry.type));
    if (role === "replica" || role === "former") return definition !== undefined;
    if (role !== undefined || definition === undefined) return false;
    return !hasDisposableData(definition) &&
      (keepsData(definition) || (mayStore(definition) && hasData(entry) === true));
  });
}

/**
 * The data that would stay behind if boxes ran `file` in place of `running`. An agent that the file lacks has none: its
 * box keeps them, and no other box serves it. But if the file adds an agent of its type elsewhere, it may have been
 * renamed. On the same boxes, their manifests notice that.
 *
 * @param definitions Those of the file.
 */
export function displacedBy(
  file: Grid,
  running: Grid,
  definitions: Definitions,
  evidence: PeerKnowledge,
): Displaced[] {
  const isAt = (grid: Grid, id: AgentId, box: BoxId) => grid.agents.get(id)?.box === box;
  const stays = ({ id, box }: AgentEntry) => isAt(file, id, box) || isAt(file, formerOf(id), box);
  // The replicas have taken the data of a former part.
  const before = withData(running, definitions, evidence.hasData)
    .filter(({ type }) => roleOf(type) !== "former");
  const after = Map.groupBy(withData(file, definitions, () => true), nameOfData);
  const entries = Map.groupBy(withData(running, definitions, () => true), nameOfData);
  const groups = Map.groupBy(before, ({ attrs }) => JSON.stringify(attrs["replicas"]));

  /** A group fills a replica that takes the place of a lost one. */
  function isReplaced({ box, attrs: { replicas } }: AgentEntry): boolean {
    if (replicas === undefined || file.boxes.includes(box)) return false;
    const group = groups.get(JSON.stringify(replicas)) ?? [];
    return isMajority(group.filter(stays).length, group.length);
  }

  function newNameOf(agent: AgentEntry): string | undefined {
    if (evidence.hasData(agent) === false || file.agents.has(agent.id)) return undefined;
    const parts = entries.get(nameOfData(agent)) ?? [];
    const [name] =
      [...after].find(([name, added]) =>
        !entries.has(name) && !added.some((each) => evidence.hasRun(each)) &&
        typesOf(added) === typesOf(parts) && boxesOf(added) !== boxesOf(parts)
      ) ?? [];
    return name;
  }

  return before.flatMap((agent) => {
    const name = nameOfData(agent);
    const renamedTo = after.has(name) ? undefined : newNameOf(agent);
    const successors = after.get(renamedTo ?? name);
    if (successors === undefined || stays(agent)) return [];
    const isNew = ({ id, box }: AgentEntry) => !isAt(running, id, box);
    const isLeftBehind = evidence.isInUse(agent) ||
      (!evidence.isEmpty(agent) && !isReplaced(agent) &&
        !successors.filter(isNew).some((each) => evidence.hasArrived(each)));
    return isLeftBehind
      ? { name, box: agent.box, ...renamedTo !== undefined && { renamedTo } }
      : [];
  });
}

const sorted = (texts: readonly string[]): string => [...new Set(texts)].sort().join();

/** A built-in replica differs from another of its type by its machine. */
const typesOf = (parts: readonly AgentEntry[]): string =>
  sorted(
    parts.map(({ type, attrs }) =>
      roleOf(type) ? wholeType(type) : type + (attrs["machine"] ?? "")
    ),
  );

const boxesOf = (parts: readonly AgentEntry[]): string => sorted(parts.map(({ box }) => box));

/** The data that two running boxes have in different places. Neither version may then follow the other by hand. */
export function disputedBy(
  [ours, theirs]: readonly [Grid, Grid],
  definitions: Definitions,
  boxes: readonly BoxId[],
  reported: Holdings = new Map(),
): Displaced[] {
  const evidence: PeerKnowledge = {
    ...noEvidence,
    hasData: ({ id, box }) => reported.get(box)?.has(id),
    isInUse: ({ box }) => boxes.includes(box),
  };
  if (displacedBy(theirs, ours, definitions, evidence).length === 0) return [];
  return displacedBy(ours, theirs, definitions, evidence);
}
