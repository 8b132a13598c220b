// What a gateway knows of an agent's shards. The proxy on its box routes the calls; the gateway only tells them apart.

import { proxyOn } from "../../core/grid/parts.ts";
import { type Sharding, shardOf } from "../../core/grid/shard.ts";
import type { AgentId } from "../../core/id.ts";
import type { GatewayCall, GatewayContext } from "./state.ts";

/** How an agent is sharded at present; undefined if it has no shards. */
export function shardingOf(agent: AgentId, ctx: GatewayContext): Sharding | undefined {
  const box = ctx.system.neighbour(ctx.self)?.entry.box;
  const proxy = box && ctx.system.neighbour(proxyOn(box, agent));
  const { by, actors: shards } = proxy?.entry.attrs ?? {};
  return typeof by === "string" && Array.isArray(shards) ? { by, into: shards.length } : undefined;
}

/**
 * The shard that a call goes to; undefined if the agent has no shards, or if the call is a listing,
 * which visits all of them.
 */
export function shardFor(
  { agent, message, listing }: GatewayCall,
  ctx: GatewayContext,
): number | undefined {
  const sharding = listing === undefined ? shardingOf(agent, ctx) : undefined;
  return sharding && shardOf(message[sharding.by], sharding.into);
}

export function keyOfEachShard(shards: number): Iterable<string> {
  const keys = new Map<number, string>();
  for (let count = 0; keys.size < shards; count++) {
    keys.set(shardOf(`-${count}`, shards), `-${count}`);
  }
  return keys.values();
}
