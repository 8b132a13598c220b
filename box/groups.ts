// The groups of replicas in a grid.

import type { AgentEntry } from "../core/grid/grid.ts";
import { groupOf } from "../core/grid/parts.ts";
import type { HostOptions } from "../core/host/host.ts";
import type { BoxId } from "../core/id.ts";

/** The replicas of each group of a grid, spares included. */
export function groupsOf(
  { grid, definitions }: Pick<HostOptions, "grid" | "definitions">,
): AgentEntry[][] {
  const replicas = [...grid.agents.values()].filter(({ type, attrs }) =>
    definitions.get(type)?.replica !== undefined && attrs["machine"] !== undefined
  );
  return [...Map.groupBy(replicas, ({ attrs }) => JSON.stringify(attrs["replicas"])).values()];
}

/** The other boxes that have a replica of a group of which `box` has one. */
export function groupPeersOf(
  box: BoxId,
  { grid, definitions }: Pick<HostOptions, "grid" | "definitions">,
): Set<BoxId> {
  const replicas = grid.agents.values().filter(({ type }) => definitions.get(type)?.replica);
  const groups = Map.groupBy(replicas, ({ attrs }) => JSON.stringify(attrs["replicas"]));
  const shared = groups.values().filter((group) => group.some((each) => each.box === box));
  return new Set(shared.flatMap((group) => group.map((each) => each.box)))
    .difference(new Set([box]));
}

/** What users call a group. */
export function groupName(replicas: readonly AgentEntry[]): string {
  const ids = replicas.map(({ id }) => id);
  return groupOf(ids[0] ?? "") || ids.join(", ");
}
