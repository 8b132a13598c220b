// The shards of an agent. Each message belongs to one, by a field that all have. The assignment must never change, since
// each shard keeps the state of its own messages.

import { crc32c, crc32cOfAscii } from "../data/crc.ts";
import type { Json } from "../data/data.ts";

/** How an agent is divided. */
export interface Sharding {
  /** The field of a message that decides. */
  readonly by: string;
  /** The number of shards. Once there are data, only `ovid apply` can change it. */
  readonly into: number;
  /** On how many of the agent's boxes each shard lives; default: on all. */
  readonly copies?: number;
  /** With `copies`: the boxes of each shard. Default: Ovid chooses them, and `ovid apply` keeps them where it can. */
  readonly placement?: readonly (readonly string[])[];
}

/** How many shards an agent may have. */
export const shardsMax = 99;

const encoder = new TextEncoder();

/** The shard, from 0, for the value of the field. A message without the field has one, too. */
export function shardOf(value: Json | undefined, into: number): number {
  const text = typeof value === "string" ? value : JSON.stringify(value ?? null);
  return (crc32cOfAscii(text) ?? crc32c(encoder.encode(text))) % into;
}

/** The founders of a shard's group in the order in which they lead. Each shard begins with another one. */
export function inLeaderOrder<T>(founders: readonly T[], shard = 0): T[] {
  const turn = shard % founders.length;
  return [...founders.slice(turn), ...founders.slice(0, turn)];
}
