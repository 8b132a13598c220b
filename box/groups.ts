// The groups of replicas in a grid.

import type { AgentEntry } from "../core/grid/grid.ts";
import { groupOf } from "../core/grid/parts.ts";
import type { HostOptions } from "../core/host/host.ts";
import type { BoxId } from "../core/id.ts";

type Running = Pick<HostOptions, "grid" | "definitions">;

/** The replicas of a grid by their groups, whether or not they run a state machine. */
function replicasByGroup({ grid, definitions }: Running): AgentEntry[][] {
  const replicas = grid.agents.values()
    .filter(({ type }) => definitions.get(type)?.replica !== undefined);
  return [...Map.groupBy(replicas, ({ attrs }) => JSON.stringify(attrs["replicas"])).values()];
}

/** The replicas of each group of a grid that runs a state machine, spares included. */
export function groupsOf(running: Running): AgentEntry[][] {
  return replicasByGroup(running)
    .map((group) => group.filter(({ attrs }) => attrs["machine"] !== undefined))
    .filter((group) => group.length > 0);
}

/** The replicas that are alone in their groups. */
export const soleReplicasOf = (running: Running): AgentEntry[] =>
  groupsOf(running).filter(({ length }) => length === 1).flat();

/** The other boxes that have a replica of a group of which `box` has one. */
export function groupPeersOf(box: BoxId, running: Running): Set<BoxId> {
  const shared = replicasByGroup(running).filter((group) => group.some((each) => each.box === box));
  return new Set(shared.flat().map((each) => each.box)).difference(new Set([box]));
}

/** The name of a group, as users know it. */
export function groupName(replicas: readonly AgentEntry[]): string {
  const ids = replicas.map(({ id }) => id);
  return groupOf(ids[0] ?? "") || ids.join(", ");
}
