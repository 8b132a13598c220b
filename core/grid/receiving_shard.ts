// Finds the shard that a message will reach. It reads only the names of the grid's agents, which an
// executor's inner host and a sandbox know too.

import type { AnyMessage } from "../contract/agent.ts";
import { weakField } from "../data/weak_field.ts";
import type { AgentId } from "../id.ts";
import type { Grid } from "./grid.ts";
import { agentOfGroup, groupOf, shardIn } from "./parts.ts";
import { type Sharding, shardOf } from "./shard.ts";

const cache = weakField<Map<AgentId, Sharding>>();

/** 0 for an agent without shards. While its number of shards changes, the result may be wrong. */
export function receivingShard(grid: Grid, to: AgentId, message: AnyMessage): number {
  const shardings = cache.get(grid) ?? shardingsOf(grid);
  cache.set(grid, shardings);
  const sharding = shardings.get(to);
  return sharding === undefined ? 0 : shardOf(message[sharding.by], sharding.into);
}

function shardingsOf({ agents }: Grid): Map<AgentId, Sharding> {
  const shardings = new Map<AgentId, Sharding>();
  for (const id of agents.keys()) {
    const name = agentOfGroup(groupOf(id)) as AgentId;
    const sharding = shardIn(groupOf(id), name);
    if (sharding !== undefined) shardings.set(name, sharding);
  }
  return shardings;
}
