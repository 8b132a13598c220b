// The subscriptions to an agent's events; ../messages/events.ts has the protocol. They are soft
// state of the host, outside the agent's state, so a handler that throws ends no subscription. Each
// has a lease, and needs no timer: expired ones are removed at the next event or subscription.

import type { AnyMessage } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import { measureEvent } from "../data/lengths.ts";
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

/** One subscription. Its events are numbered consecutively, so the subscriber can detect a loss. */
interface Feed {
  readonly name: string;
  readonly subscriber: AgentId;
  count: number;
  /** The subscriber's latest `ovid.subscribe` message. */
  readonly wish: Subscribe;
  /** When the subscription's lease expires. */
  readonly endsAt: number;
}

/** The subscriptions to one agent. */
export interface SubscriberTable {
  readonly feeds: Map<AgentId, Feed>;
  /**
   * An index of `feeds` by subscribed entity key. Feeds for all keys are under null. No set is
   * empty.
   */
  readonly byKey: Map<string | null, Set<Feed>>;
  /** When to look for expired feeds again. */
  sweepAt: number;
}

/** A handler's context, with access to the subscriptions. */
export type EventStep = Step & {
  /** The subscriber table of each agent of the host. */
  readonly subscriberTables: Map<AgentId, SubscriberTable>;
};

/** The minimum interval between two sweeps for expired feeds. */
const sweepMs = 1000;

/**
 * Copies and validates an event for publishing. The checks run even without subscribers, so whether
 * a handler throws never depends on who subscribes.
 *
 * @throws {TypeError} if the event is not in the agent's protocol.
 * @throws {RangeError} if the event is too large for a link.
 */
export function publishedOf({ instance, scope }: EventStep, given: AnyMessage): Published {
  const event = copyJson(given);
  instance.requireOwn(event, "publish");
  const published = scope?.key === undefined ? { event } : { key: scope.key, event };
  const size = measureEvent([published]);
  if ("length" in size) return published;
  throw new RangeError(`Cannot publish ${event.type}: ${size.problem}`);
}

/**
 * Sends an event to each matching subscriber. Called after the publishing handler has returned.
 *
 * @param detail Makes the event for the subscribers who have named its key, if there are any.
 */
export function sendEvent(
  step: EventStep,
  published: Published,
  detail?: (step: Step, key: string, event: AnyMessage) => AnyMessage,
): void {
  const subscriberTable = step.subscriberTables.get(step.self);
  if (subscriberTable === undefined) return;
  sweep(subscriberTable, step.now);
  for (const key of published.key === undefined ? [null] : [null, published.key]) {
    const feeds = subscriberTable.byKey.get(key);
    if (feeds === undefined) continue;
    const event = key !== null && detail ? detail(step, key, published.event) : published.event;
    for (const feed of feeds) {
      const place = { shard: feed.wish.shard, feed: feed.name, count: ++feed.count };
      step.sendUnchecked(feed.subscriber, { type: eventType, ...place, ...published, event });
    }
  }
}

/** The handler of `ovid.subscribe`, which every agent has. */
export function takeSubscription(_state: object, message: unknown, context: unknown): void {
  const given = message as Subscribe;
  const step = context as EventStep;
  // The subscriber may still assume shards that the agent no longer has. An agent on one box has no
  // proxy to correct that, so the reply does.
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
    // A feed's name must not recur after a restart. It includes the time, since a box with a fixed
    // seed draws the same random numbers after each start.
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
