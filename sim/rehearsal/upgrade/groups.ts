// The groups of replicas in a rehearsed grid: those of agents with `boxes`, of services, and of the
// user's own machines.

import type { AgentEntry } from "../../../core/grid/grid.ts";
import { roleOf } from "../../../core/grid/parts.ts";
import { consensusOf } from "../../world/upgrade.ts";
import type { World } from "../../world/world.ts";
import type { GridProgram } from "../../world/definitions.ts";

/** The replicas and spares of each group. */
export function groupsIn({ grid, definitions }: GridProgram): AgentEntry[][] {
  const replicas = [...grid.agents.values()]
    .filter(({ type }) => consensusOf(definitions.get(type)) !== undefined);
  return [...Map.groupBy(replicas, ({ attrs }) => JSON.stringify(attrs.replicas)).values()];
}

/**
 * Whether a replica is running, and has executed the log up to its group's switch to its own
 * version.
 */
export function hasVersion(world: World, replica: string): boolean {
  const status = world.statusOf(replica);
  return status?.position !== undefined && status.groupVersion === undefined;
}

/**
 * Returns a test of whether clients may rely on the new code: every box has it, and no replicated
 * state machine still follows its old rules. An agent with `boxes` has no old rules once its old
 * code is gone.
 */
export function upgradeTest(next: GridProgram): (world: World) => boolean {
  const machines = groupsIn(next).filter((group) =>
    !group.some(({ type }) => roleOf(type) !== undefined)
  );
  return (world) =>
    world.oldBoxes.length === 0 &&
    machines.every((group) => group.some(({ id }) => hasVersion(world, id)));
}
