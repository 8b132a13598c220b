// Plans other `boxes` for Gobby. Its replicas shift as nodes.ts says. Its servers elect the master by a lease from a
// majority, so each shift takes two phases:
//
//   copy   The new servers start, and sit out one lease as after any start. Only the old ones elect, and are elected.
//   elect  A lease needs a majority of the old servers and one of the new. Only new ones are elected.
//
// So the servers of two consecutive stages never elect two masters. Nor do those of stages further apart: a server
// helps none that is in an earlier stage (see `era` in agents/lease/step.ts), and a phase ends only when a majority of
// the old servers has been in it for longer than a lease.

import type { AgentEntry } from "../../grid/grid.ts";
import type { AgentId } from "../../id.ts";
import { groupOf } from "../../grid/parts.ts";
import type { MigrationPhase, Placed, Planner } from "./migration.ts";
import {
  describeNodes,
  type GroupNode,
  keepersOf,
  nodeOf,
  reconfigurersOf,
  type Shift,
  shiftsOf,
  withAttrs,
} from "./nodes.ts";

/** The most servers that Gobby may have, which is how many nodes can share a lease. */
const serversMax = 31;

export const planGobby: Planner = ({ before, after }) => {
  const { id: group, type } = after.entry;
  if (type !== "gobby") return undefined;
  const from = nodesOf(before);
  const to = nodesOf(after);
  const shifts = shiftsOf({ group, from, to }, renumbered);
  if (shifts.some((shift) => serversOf(shift).length > serversMax)) {
    return {
      found: `${group} would have more than ${serversMax} servers for a while`,
      advice: "Change fewer of its boxes at a time",
    };
  }
  const boxesOf = (nodes: readonly GroupNode[]) => nodes.map(({ box }) => box);
  return {
    words: [describeNodes(group, boxesOf(from), boxesOf(to))],
    phases: shifts.flatMap((shift, index) => phasesOf(shift, index === 0, to)),
  };
};

function nodesOf({ agents }: Placed): GroupNode[] {
  return agents.filter(isServer).map((front) => {
    const node = nodeOf(agents, front, "group");
    return {
      ...node,
      isMember: (node.replica.attrs["replicas"] as AgentId[]).includes(node.replica.id),
    };
  });
}

const isServer = ({ type }: AgentEntry): boolean => type === "gobby_server";

/**
 * A copy of a node with the names for position `index`. Its replica is a spare of the old group.
 */
function renumbered(node: GroupNode, index: number, [old = node]: readonly GroupNode[]): GroupNode {
  const nameOf = ({ id }: AgentEntry) => id.replace(/\d+$/, `${index + 1}`) as AgentId;
  const group = nameOf(node.client);
  const replica = nameOf(node.replica);
  return {
    ...node,
    front: { ...withAttrs(node.front, { group, replica }), id: nameOf(node.front) },
    client: { ...node.client, id: group },
    replica: { ...old.replica, id: replica, box: node.box },
  };
}

function serversOf({ from, to }: Shift): AgentEntry[] {
  return [...new Map([...from, ...to].map(({ front }) => [front.id, front])).values()];
}

function phasesOf(shift: Shift, isFirst: boolean, last: readonly GroupNode[]): MigrationPhase[] {
  const { group, from, to } = shift;
  const fronts = serversOf(shift);
  const servers = fronts.map(({ id }) => id);
  // Servers that stay come first, since the first is the next master, and should not have to hand
  // over again.
  const stays = (node: GroupNode) => Number(last.some(({ front }) => front.id === node.front.id));
  const electorateOf = (nodes: readonly GroupNode[]) =>
    nodes.toSorted((a, b) => stays(b) - stays(a)).map(({ front }) => front.id);
  const old = electorateOf(from);
  const next = electorateOf(to);
  // Add a tenth, to allow for clock drift.
  const leaseMs = Math.ceil(1.1 * Number(fronts[0]?.attrs["maxLeaseMs"]));
  const phaseOf = (
    task: string,
    words: string,
    electorates: AgentId[][],
    waitMs: number,
  ): MigrationPhase => ({
    words,
    tasks: [task],
    agents: [
      ...fronts.map((front) => withAttrs(front, { servers, electorates })),
      ...keepersOf(shift),
      ...reconfigurersOf(shift, { task, waitMs }),
    ],
  });
  const gains = servers.length > old.length;
  const loses = servers.length > next.length;
  const copy = phaseOf(
    `${isFirst ? "reconfigure" : "renumber"} ${group}`,
    isFirst
      ? `copy ${group} to its new replicas, and let them take over`
      : `give the replicas of ${group} their final names`,
    [old],
    gains ? leaseMs : 0,
  );
  const elect = phaseOf(
    `${isFirst ? "elect" : "elect again"} ${group}`,
    `let the ${isFirst ? "new" : "final"} servers of ${group} elect its master`,
    [old, next],
    leaseMs,
  );
  return gains || loses ? [copy, elect] : [copy];
}

/** Gives each client of these entries all servers that a stage has for it: any of them may be the master. */
export function withPresentServers(
  agents: ReadonlyMap<AgentId, AgentEntry>,
  changing: Pick<ReadonlySet<AgentId>, "has">,
): Map<AgentId, AgentEntry> {
  const present = Map.groupBy([...agents.values()].filter(isServer), ({ id }) => groupOf(id));
  return new Map(Array.from(agents, ([id, entry]) => {
    const [first = ""] = entry.type === "gobby_client" ? entry.attrs["servers"] as string[] : [];
    const name = groupOf(first) as AgentId;
    const servers = changing.has(name) ? present.get(name)?.map(({ id }) => id) : undefined;
    return [id, servers === undefined ? entry : withAttrs(entry, { servers })];
  }));
}
