// The groups of replicas in a grid.

import type { AgentDefinition } from "../core/definitions/define.ts";
import type { AgentEntry, Grid } from "../core/grid/grid.ts";
import { groupOf } from "../core/grid/parts.ts";

/** The replicas of each group of a grid, spares included. */
export function groupsOf(
  { grid, definitions }: {
    readonly grid: Grid;
    readonly definitions: ReadonlyMap<string, AgentDefinition>;
  },
): AgentEntry[][] {
  const replicas = [...grid.agents.values()].filter(({ type, attrs }) =>
    definitions.get(type)?.replica !== undefined && attrs["machine"] !== undefined
  );
  return [...Map.groupBy(replicas, ({ attrs }) => JSON.stringify(attrs["replicas"])).values()];
}

/** What users call a group. */
export function groupName(replicas: readonly AgentEntry[]): string {
  const ids = replicas.map(({ id }) => id);
  return groupOf(ids[0] ?? "") || ids.join(", ");
}
