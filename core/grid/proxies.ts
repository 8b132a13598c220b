// The proxies for agents that live on several boxes: on each box, a proxy has the agent's own name. Simulations make
// them for their clients, and run in pages, so that this module needs nothing that reads grid files.

import type { AgentEntry, Grid } from "./grid.ts";
import { type AgentId, agentId, type BoxId } from "../id.ts";
import { groupOf, partType, proxyOn, roleOf, shardIn, wholeType } from "./parts.ts";

/** What is known of an agent, as far as a proxy needs it. */
interface Part {
  readonly id: AgentId;
  readonly type?: string | undefined;
  readonly attrs?: AgentEntry["attrs"] | undefined;
}

/** The proxies for every agent that lives on several boxes, one on each of `boxes`. */
export function proxiesOf(
  agents: ReadonlyMap<AgentId, Part>,
  boxes: readonly BoxId[],
): [AgentId, AgentEntry][] {
  const executors = Map.groupBy(
    [...agents.values()].filter(({ type = "" }) => roleOf(type) === "executor"),
    ({ attrs }) => agentId(String(attrs?.name)),
  );
  return [...executors].flatMap(([name, all]) => {
    const type = partType(wholeType(all[0]?.type ?? ""), "proxy");
    const shards = Map.groupBy(all, ({ id }) => groupOf(id));
    const [shard = ""] = shards.keys();
    const by = shardIn(shard, name)?.by;
    const executors = Array.from(shards.values(), (shard) => shard.map(({ id }) => id));
    const electionTimeoutMs = agents.get(agentId(String(all[0]?.attrs?.replica)))?.attrs
      ?.viewChangeMs;
    const attrs = {
      actors: executors,
      ...by === undefined ? {} : { by },
      ...electionTimeoutMs === undefined ? {} : { electionTimeoutMs },
    };
    return boxes.map((box): [AgentId, AgentEntry] => {
      const id = proxyOn(box, name);
      return [id, { id, type, box, attrs, routes: new Map() }];
    });
  });
}

/** What a box reads of a proxy's state. */
export interface KnownShards {
  readonly shards: readonly KnownExecutor[];
}

/** What a proxy knows of one shard. */
export interface KnownExecutor {
  /** The executor that runs the agent, as far as the proxy knows. */
  executor: AgentId | undefined;
}

/** The type of the message in which a box tells a client where an agent runs. */
export const whereaboutsType = "ovid.whereabouts";

/** Where an agent on several boxes runs. */
export type Whereabouts = {
  /** The box of each shard, or null if it is not known. An agent that is not divided has one. */
  readonly boxes: readonly (string | null)[];
  /** The field that says which shard a message belongs to. */
  readonly by?: string;
};

/** What a proxy with this state knows of where its agent runs. */
export function whereaboutsOf(
  { attrs: { by } }: AgentEntry,
  state: object,
  grid: Grid,
): Whereabouts {
  const boxOf = ({ executor }: KnownExecutor) =>
    (executor && grid.agents.get(executor)?.box) ?? null;
  return { boxes: (state as KnownShards).shards.map(boxOf), ...typeof by === "string" && { by } };
}
