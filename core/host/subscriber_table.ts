// The subscribers of an agent: see ../messages/events.ts. They are soft state of the host, outside the agent's own, so that a
// handler which throws ends no subscription. They need no timer: those that have expired go when the next event
// or subscriber comes.

import type { AnyMessage } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import { lengths, validateSize } from "../data/lengths.ts";
import { eventLimits, eventType, type Subscribe, subscribedType } from "../messages/events.ts";
import type { AgentId } from "../id.ts";
import type { Step } from "./step.ts";

/** An event, with the key of the entity that has published it, if its agent has `keyedBy`. */
export interface Published {
  /** The key of the entity. */
  readonly key?: string;
  /** The whole event, with its type. */
  readonly event: AnyMessage;
}

/** The events for one subscriber, numbered without gaps. */
interface Feed {
  readonly name: string;
  readonly subscriber: AgentId;
  count: number;
  /** The latest that the subscriber has said. */
  readonly wish: Subscribe;
  readonly endsAt: number;
}

/** The feeds of an agent. */
export interface SubscriberTable {
  readonly feeds: Map<AgentId, Feed>;
  /** The same feeds by the keys that they want; under null, those that want all. No set is empty. */
  readonly byKey: Map<string | null, Set<Feed>>;
  /** When to look for expired feeds again. */
  sweepAt: number;
}

/** What events need of the context of a handler. */
export type EventStep = Step & {
  /** Those of all agents of the host. */
  readonly subscriberTables: Map<AgentId, SubscriberTable>;
};

/** How often to look for expired feeds at most. */
const sweepMs = 1000;

/**
 * An event as it is sent. It is checked also without subscribers, so that none can make a handler throw.
 *
 * @throws {TypeError} if the agent's protocol does not have it.
 * @throws {RangeError} if no link could carry it.
 */
export function publishedOf({ instance, scope }: EventStep, given: AnyMessage): Published {
  const event = copyJson(given);
  instance.requireOwn(event, "publish");
  const published = scope?.key === undefined ? { event } : { key: scope.key, event };
  // A proxy wraps it once more.
  const problem = validateSize([published], lengths.part);
  if (problem === undefined) return published;
  throw new RangeError(`Cannot publish ${event.type}: ${problem.replace("operation", "event")}`);
}

/** Sends an event of a handler that has returned to all who want it. */
export function sendEvent(step: EventStep, published: Published): void {
  const subscriberTable = step.subscriberTables.get(step.self);
  if (subscriberTable === undefined) return;
  sweep(subscriberTable, step.now);
  for (const key of published.key === undefined ? [null] : [null, published.key]) {
    for (const feed of subscriberTable.byKey.get(key) ?? []) {
      const place = { shard: feed.wish.shard, feed: feed.name, count: ++feed.count };
      step.sendUnchecked(feed.subscriber, { type: eventType, ...place, ...published });
    }
  }
}

/** The handler of `ovid.subscribe`, which every agent has. */
export function takeSubscription(_state: object, message: unknown, context: unknown): void {
  const given = message as Subscribe;
  const step = context as EventStep;
  // An agent on one box has no proxy that could tell a subscriber that its shards are gone.
  const wish = step.shard === undefined ? { ...given, shard: 0, shards: 1 } : given;
  const { from, now } = step;
  const subscriberTable = step.subscriberTables.getOrInsertComputed(
    step.self,
    () => ({ feeds: new Map(), byKey: new Map(), sweepAt: 0 }),
  );
  const before = subscriberTable.feeds.get(from);
  const kept = before?.wish.session === wish.session ? before : undefined;
  if (kept !== undefined && wish.number < kept.wish.number) return;
  if (before !== undefined) removeFeed(subscriberTable, before);
  sweep(subscriberTable, now);
  if (wish.keys?.length === 0) return;
  const feed = subscriberTable.feeds.size >= eventLimits.subscribers ? undefined : {
    // No two lives of an agent may use one name. Boxes with a fixed seed draw the same numbers in each.
    name: kept?.name ?? `${step.wallNow.toString(36)}-${step.random().toString(36).slice(2, 10)}`,
    subscriber: from,
    count: kept?.count ?? 0,
    wish,
    endsAt: now + eventLimits.leaseMs,
  };
  if (feed !== undefined) addFeed(subscriberTable, feed);
  const { session, number, shard, shards } = wish;
  step.sendUnchecked(from, {
    type: subscribedType,
    session,
    number,
    shard,
    shards,
    feed: feed?.name ?? null,
    count: feed?.count ?? 0,
    isKeyed: step.instance.definition.keyedBy !== undefined,
  });
}

/** How many subscribers an agent has. */
export function countSubscribers({ subscriberTables, self, now }: EventStep): number {
  const feeds = subscriberTables.get(self)?.feeds.values() ?? [];
  return [...feeds].filter(({ endsAt }) => endsAt > now).length;
}

function addFeed({ feeds, byKey }: SubscriberTable, feed: Feed): void {
  feeds.set(feed.subscriber, feed);
  for (const key of feed.wish.keys ?? [null]) {
    byKey.getOrInsertComputed(key, () => new Set()).add(feed);
  }
}

function removeFeed({ feeds, byKey }: SubscriberTable, feed: Feed): void {
  feeds.delete(feed.subscriber);
  for (const key of feed.wish.keys ?? [null]) {
    const others = byKey.get(key);
    if (others?.delete(feed) && others.size === 0) byKey.delete(key);
  }
}

function sweep(subscriberTable: SubscriberTable, now: number): void {
  if (now < subscriberTable.sweepAt) return;
  subscriberTable.sweepAt = now + sweepMs;
  for (const feed of subscriberTable.feeds.values()) {
    if (feed.endsAt <= now) removeFeed(subscriberTable, feed);
  }
}
