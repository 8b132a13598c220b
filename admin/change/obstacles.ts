// Finds what would keep a box from finishing a change: data that it cannot supply, or has no room for.

import type { ChangePlan } from "../../core/config/change/plan.ts";
import { type AgentEntry, agentsOf } from "../../core/grid/grid.ts";
import { agentOfGroup, describeGroup, groupOf, roleOf } from "../../core/grid/parts.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { StewardedBox } from "../../box/box_options.ts";

/** For each agent or shard whose data a change copies from a box: why the box cannot supply them, or null if it can. */
export type SourceObstacles = Readonly<Record<string, string | null>>;

type Condition = Pick<StewardedBox, "host" | "storeTroubleOf">;

const isReplica = ({ attrs, type }: AgentEntry): boolean =>
  attrs["replicas"] !== undefined && type !== "vr_client" && roleOf(type) !== "reconfigurer";

/**
 * One box's obstacles. Another replica may stand in, so the program that applies the change judges all boxes together.
 */
export function sourceObstaclesOf(
  plan: ChangePlan,
  box: BoxId,
  condition: Condition,
): SourceObstacles {
  const replicas = agentsOf(plan.from, box).filter(isReplica).map(({ id }) => id);
  const obstacles = new Map<string, string | null>();
  for (const { id, type, handover } of plan.stages.flatMap(({ grid }) => agentsOf(grid, box))) {
    const group = groupOf(id);
    const role = roleOf(type);
    if (role !== "reconfigurer" && !handover?.sources.flat().includes(id)) continue;
    const suppliers = replicas.filter((replica) => groupOf(replica) === group);
    if (role === "executor") suppliers.push(id);
    if (role === "exporter") suppliers.push(group as AgentId);
    if (suppliers.length === 0) continue;
    const [obstacle = null] = suppliers.flatMap((agent) => obstacleOf(agent, condition) ?? []);
    obstacles.set(describeGroup(group), obstacle);
  }
  return Object.fromEntries(obstacles);
}

function obstacleOf(agent: AgentId, condition: Condition): string | undefined {
  const trouble = condition.storeTroubleOf(agent);
  if (trouble !== undefined) return `has trouble with the store of agent ${agent}. ${trouble}`;
  const instance = condition.host.instanceOf(agent);
  // An exporter can still read a failed agent whose state is intact.
  if (instance?.status !== "failed" || !instance.tainted) return undefined;
  return `needs a restart, since agent ${agent} has failed; ovid status shows why`;
}

/** The agents whose data a change brings to a box that has none of them so far. */
export function arrivalsOn({ stages }: ChangePlan, box: BoxId): string[] {
  const nameOf = ({ id }: AgentEntry): string => agentOfGroup(groupOf(id));
  // The first stage has the old agents, and the new ones, which begin without data.
  const [first = [], ...later] = stages.map(({ grid }) => agentsOf(grid, box));
  const present = new Set(first.map((entry) => isReplica(entry) ? nameOf(entry) : entry.id));
  const keepers = later.flat().filter((each) =>
    isReplica(each) || roleOf(each.type) === "importer"
  );
  return [...new Set(keepers.map(nameOf)).difference(present)];
}
