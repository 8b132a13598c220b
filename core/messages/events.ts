// What an agent's host and its subscribers tell each other. No protocol has these types. ../host/subscriber_table.ts is the
// agent's side, and subscriber.ts the other one.
//
//   subscriber                          agent, or one of its shards
//       ovid.subscribe  ------------->  begins a feed for this subscriber, or renews the one that it has
//       <-------------  ovid.subscribed which feed that is, and how many events it has had
//       <-------------  ovid.event      the next event of that feed
//
// Both answers wait for the commit, as all mail does. Nothing is stored or sent again: a subscriber only finds out what
// it has lost.

import type { AnyMessage } from "../contract/agent.ts";
import { isCount } from "../contract/tags.ts";
import { fieldsOf } from "../data/record.ts";
import { type Schema, testedSchema } from "../schema/schema.ts";
import { shardsMax } from "../grid/shard.ts";

export const subscribeType = "ovid.subscribe";
export const subscribedType = "ovid.subscribed";
export const eventType = "ovid.event";

/** What a subscriber gets in place of events that it may have missed. */
export type Missed = { readonly type: "ovid.missed" };

/** See {@linkcode Missed}. */
export const missed: Missed = Object.freeze({ type: "ovid.missed" });

/** Why an agent has refused a subscription. `noKeys`: it has no `keyedBy`. `full`: it has too many subscribers. */
export type SubscriptionRefusal = "noKeys" | "full";

export function describeRefusal(agent: string, why: SubscriptionRefusal): string {
  return why === "noKeys"
    ? `${agent} has no keyedBy, so its events have no keys: subscribe without a key`
    : `${agent} has ${eventLimits.subscribers} subscribers, and takes no more`;
}

export const eventLimits = {
  /**
   * The most subscribers of an agent or a shard. A client or a gateway counts as one, however many
   * keys it wants.
   */
  subscribers: 10_000,
  /** How long a feed lasts unless it is renewed. */
  leaseMs: 15_000,
  /**
   * The most keys that a subscriber can name, and their total characters. One that wants more takes
   * all events, and filters them itself.
   */
  keys: 100,
  keysLength: 4096,
} as const;

/**
 * The shard that a subscriber's message is for, and the message's identity. The answer repeats
 * these fields.
 */
type Address = {
  /** Distinguishes the restarts of a subscriber that keeps its name. */
  readonly session: string;
  /** The message's sequence number within its session. */
  readonly number: number;
  /** The shard, and how many the subscriber believes there are. A proxy that knows better corrects both. */
  readonly shard: number;
  readonly shards: number;
};

/** All that a subscriber wants of a shard: the events of these keys, or all events for null. No keys end the feed. */
export type Subscribe = Address & {
  readonly type: typeof subscribeType;
  readonly keys: readonly string[] | null;
};

/** The answer to {@linkcode Subscribe}. */
export type Subscribed = Address & {
  readonly type: typeof subscribedType;
  /** The feed's name; null if the agent has no room for another subscriber. */
  readonly feed: string | null;
  readonly count: number;
  /** Whether the agent has `keyedBy`. */
  readonly isKeyed: boolean;
};

/** An event on its way. `count` is its place in the feed, from 1. */
export type EventMail = {
  readonly type: typeof eventType;
  readonly shard: number;
  readonly feed: string;
  readonly count: number;
  readonly key?: string;
  readonly event: AnyMessage;
};

/** Whether clients may subscribe to an agent, also through a gateway: unless it takes nothing from them. */
export function takesSubscribers(agent: { readonly fromClients?: readonly string[] }): boolean {
  return agent.fromClients?.length !== 0;
}

/** Whether a subscriber can name all these keys. */
export function areFewKeys(keys: readonly string[]): boolean {
  return keys.length <= eventLimits.keys && keys.join("").length <= eventLimits.keysLength;
}

const isText = (value: unknown) => typeof value === "string";

function isAddress({ session, number, shard, shards }: Readonly<Record<string, unknown>>): boolean {
  return isText(session) && session.length <= 100 && [number, shard, shards].every(isCount) &&
    Number(shards) <= shardsMax;
}

/** The schemas of the three messages. */
export const eventProtocol: {
  readonly [subscribeType]: Schema<Subscribe>;
  readonly [subscribedType]: Schema<Subscribed>;
  readonly [eventType]: Schema<EventMail>;
} = {
  [subscribeType]: testedSchema("expected a subscription", (fields) => {
    const { keys } = fields;
    return isAddress(fields) &&
      (keys === null || (Array.isArray(keys) && keys.every(isText) && areFewKeys(keys)));
  }),
  [subscribedType]: testedSchema(
    "expected the answer to a subscription",
    (fields) => isAddress(fields) && isCount(fields.count) && isText(fields.feed ?? ""),
  ),
  [eventType]: testedSchema(
    "expected an event of a feed",
    ({ shard, feed, count, key = "", event }) =>
      [shard, count].every(isCount) && [feed, key, fieldsOf(event).type].every(isText),
  ),
};
