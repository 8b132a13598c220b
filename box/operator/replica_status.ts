// What the status of a box says about the groups of which it has members.

import { z } from "zod";
import type { AgentStatus } from "../../core/contract/agent.ts";
import { groupOf } from "../../core/grid/parts.ts";
import { leadingField } from "../../core/host/status.ts";

/** Makes the schema of an entry in the field `replicas` of a status. */
export function makeReplicaSchema() {
  return z.object({
    agent: z.string(),
    /** For replicas that the grid file names by hand, the first member. */
    group: z.string(),
    hasLeader: z.boolean(),
    differs: z.boolean(),
    /** Only from the leader: how many members it has and hears, and how far the slowest of those is behind. */
    leading: z.object({ members: z.int(), up: z.int(), lag: z.int() }).optional(),
  });
}

export type ReplicaStatus = z.infer<ReturnType<typeof makeReplicaSchema>>;

/** Undefined for a replica that is no member. */
export function replicaStatusOf(agent: string, says: AgentStatus): ReplicaStatus | undefined {
  const { members, leader, differsFrom, [leadingField]: leading } = says;
  if (!Array.isArray(members)) return undefined;
  return {
    agent,
    group: groupOf(agent) || String(members[0]),
    hasLeader: typeof leader === "string",
    differs: differsFrom !== undefined,
    ...leading !== undefined && { leading: leading as ReplicaStatus["leading"] },
  };
}
