// The subscriber's side of events.ts, for clients and gateways. It turns mail that may be lost, repeated or reordered
// into events in order, each at most once, with word of every gap. It has neither links nor a clock: it counts ticks, so
// a subscriber that was held up reads what has arrived before it gives up on anything.
//
// A subscriber has one feed for each shard, whatever it wants of it, and renews each once a second. The answer tells of
// a last event that was lost, and by the name of the feed of an agent that has started again or moved.

import type { AnyMessage } from "../contract/agent.ts";
import {
  areFewKeys,
  eventLimits,
  type EventMail,
  eventProtocol,
  eventType,
  missed,
  type Subscribe,
  type Subscribed,
  subscribedType,
  subscribeType,
  type SubscriptionRefusal,
} from "./events.ts";
import { validate } from "../schema/schema.ts";
import { shardOf } from "../grid/shard.ts";

/** How often {@linkcode tickSubscriber} must be called while anything is wanted. */
export const tickMs = 250;

/** After how many ticks a feed is renewed. The first repetitions of a message without an answer come with each tick. */
const renewTicks = 4;

/**
 * Once this many topics await an answer, further topics are batched into the message after that
 * answer.
 */
const burstMax = 8;

/**
 * The reorder buffer: events wait up to `gapTicks` for an earlier one that they have overtaken, and
 * at most `aheadMax` of them wait.
 */
const gapTicks = 3;
const aheadMax = 1000;

/** After how many ticks without an answer a subscriber says that it may be missing events. */
const silentTicks = 20;

/** The events of one key; null for all events of the agent. */
export type Topic = string | null;

/** The callbacks of a subscriber. Only `refused` may call back into this file. */
export interface SubscriberPorts {
  /** @param attempt How many messages to this shard in a row have had no answer. */
  send(message: Subscribe, attempt: number): void;
  /**
   * Called when a topic has started. From now on, each of its events is delivered, or notice of a
   * gap.
   */
  started(topic: Topic): void;
  /** Delivers an event, or `missed`. With shards, some events may come before `started`. */
  deliver(topic: Topic, event: AnyMessage): void;
  /** Called when the agent has refused a topic, which is then no longer wanted. */
  refused(topic: Topic, why: SubscriptionRefusal): void;
}

/** What a subscriber knows of one shard. */
interface Source {
  /** The topics that this shard has agreed to. */
  readonly held: Set<Topic>;
  /**
   * The topics that the shard has not agreed to yet, oldest first. Each has a message number from
   * which all messages ask for it.
   */
  readonly asked: Map<Topic, number>;
  feed: string | undefined;
  /** Only the answer to this or a later message can replace the feed. */
  replaceFrom: number;
  /** The number of the latest message to this shard, and of the latest that has an answer. */
  sent: number;
  answered: number;
  /**
   * The feed's events up to `count` are delivered or given up. The feed is known to have had at
   * least `known` events.
   */
  count: number;
  known: number;
  /** Events that have come before their turn, by their counts. */
  readonly ahead: Map<number, EventMail>;
  /** Ticks since `count` has moved while it was below `known`, since the last answer, and since the last message. */
  readonly ticks: { gap: number; answer: number; message: number };
  attempts: number;
}

/** The state of a subscriber of one agent. It is plain data. */
export interface Subscriber {
  readonly session: string;
  /** The number of the subscriber's latest message. */
  sent: number;
  /** One source for each shard; a single one until the agent has said how many shards it has. */
  sources: Source[];
  /**
   * The value of `sent` when the number of shards last changed. Answers up to that message may
   * still name the old number of shards.
   */
  dividedAt?: number;
}

/** @param session Must differ from that of each earlier subscriber with the same name. */
export function newSubscriber(session: string): Subscriber {
  return { session, sent: 0, sources: [newSource()] };
}

function newSource(): Source {
  return {
    held: new Set(),
    asked: new Map(),
    feed: undefined,
    replaceFrom: 0,
    sent: 0,
    answered: 0,
    count: 0,
    known: 0,
    ahead: new Map(),
    ticks: { gap: 0, answer: 0, message: 0 },
    attempts: 0,
  };
}

/** Begins to want a topic that is not wanted yet. */
export function subscribe(subscriber: Subscriber, topic: Topic, ports: SubscriberPorts): void {
  for (const [shard, source] of sourcesOf(subscriber, topic)) {
    source.asked.set(topic, subscriber.sent + 1);
    if (source.asked.size <= burstMax) sendWish(subscriber, shard, source, ports);
  }
}

/** Stops wanting a topic. A shard hears of it with the next renewal, or at once if nothing else is wanted of it. */
export function unsubscribe(subscriber: Subscriber, topic: Topic, ports: SubscriberPorts): void {
  for (const [shard, source] of sourcesOf(subscriber, topic)) {
    const wasWanted = source.held.delete(topic) || source.asked.delete(topic);
    if (!wasWanted || !isIdle(source)) continue;
    sendWish(subscriber, shard, source, ports);
    subscriber.sources[shard] = { ...newSource(), answered: subscriber.sent };
  }
}

/** Renews all feeds now, as when a way to the agent has opened. */
export function renewFeeds(subscriber: Subscriber, ports: SubscriberPorts): void {
  for (const [shard, source] of subscriber.sources.entries()) {
    if (!isIdle(source)) sendWish(subscriber, shard, source, ports);
  }
}

/** Advances the subscriber's timeouts by one tick, and acts on those that expire. */
export function tickSubscriber(subscriber: Subscriber, ports: SubscriberPorts): void {
  for (const [shard, source] of subscriber.sources.entries()) {
    if (isIdle(source)) continue;
    const { ticks } = source;
    if (source.count < source.known && ++ticks.gap >= gapTicks) skipGaps(source, ports);
    if (++ticks.answer === silentTicks) tellMissed(source, ports);
    const isAwaited = source.answered < source.sent;
    const isUrgent = isAwaited && source.attempts < renewTicks;
    if (++ticks.message < renewTicks && !isUrgent) continue;
    if (isAwaited) source.attempts++;
    sendWish(subscriber, shard, source, ports);
  }
}

/** Takes mail of the agent. Returns whether it was for the subscriber. */
export function hearAgent(
  subscriber: Subscriber,
  mail: AnyMessage,
  ports: SubscriberPorts,
): boolean {
  if (mail.type === eventType) {
    const verdict = validate(eventProtocol[eventType], mail);
    if (verdict.ok) takeEvent(subscriber, verdict.value, ports);
  } else if (mail.type === subscribedType) {
    const verdict = validate(eventProtocol[subscribedType], mail);
    if (verdict.ok) takeAnswer(subscriber, verdict.value, ports);
  } else return false;
  return true;
}

function takeEvent(subscriber: Subscriber, mail: EventMail, ports: SubscriberPorts): void {
  const source = subscriber.sources[mail.shard];
  if (source === undefined || isIdle(source)) return;
  if (source.feed === undefined) {
    // The event may have overtaken the answer that names its feed.
    if (source.ahead.size < aheadMax) source.ahead.set(mail.count, mail);
  } else if (mail.feed === source.feed && mail.count > source.count) {
    source.ahead.set(mail.count, mail);
    source.known = Math.max(source.known, mail.count);
    deliverInTurn(source, ports);
    if (source.ahead.size > aheadMax) skipGaps(source, ports);
  }
}

function takeAnswer(subscriber: Subscriber, answer: Subscribed, ports: SubscriberPorts): void {
  if (answer.session !== subscriber.session) return;
  const { feed, number, shards } = answer;
  if (shards !== subscriber.sources.length) {
    if (shards === 0 || number <= (subscriber.dividedAt ?? 0)) return;
    divide(subscriber, shards, ports);
  }
  const source = subscriber.sources[answer.shard];
  if (source === undefined || isIdle(source) || number <= source.answered) return;
  if (feed === null) return refuse(subscriber, [...source.asked.keys()], "full", ports);
  if (feed !== source.feed) {
    // An answer to an earlier message may be of an earlier feed, whose events would now be out of order.
    if (number < source.replaceFrom) return;
    source.replaceFrom = subscriber.sent + 1;
    beginFeed(source, feed, answer.count);
    tellMissed(source, ports);
  }
  source.answered = number;
  source.known = Math.max(source.known, answer.count);
  source.ticks.answer = source.attempts = 0;
  for (const [topic, since] of source.asked) {
    if (since > number) break;
    if (topic !== null && !answer.isKeyed) refuse(subscriber, [topic], "noKeys", ports);
    else hold(subscriber, source, topic, ports);
  }
  deliverInTurn(source, ports);
  if (source.asked.size > 0 && number >= source.sent) {
    sendWish(subscriber, answer.shard, source, ports);
  }
}

/**
 * Adapts the subscriber to another number of shards. The new feeds report a gap to the topics that
 * have started. The proxy has passed the messages so far to each shard, but they had all topics
 * only if there was a single source.
 */
function divide(subscriber: Subscriber, shards: number, ports: SubscriberPorts): void {
  const { sources: before, sent: latest } = subscriber;
  const whole = before.length === 1 ? before[0] : undefined;
  const { sent, answered } = whole ?? { sent: latest, answered: latest };
  subscriber.sources = Array.from({ length: shards }, () => ({ ...newSource(), sent, answered }));
  subscriber.dividedAt = latest;
  const asked = new Map(before.flatMap(({ asked }) => [...asked]).sort(([, a], [, b]) => a - b));
  for (const topic of before.flatMap(({ held }) => [...held])) {
    if (asked.has(topic)) continue;
    for (const [, source] of sourcesOf(subscriber, topic)) source.held.add(topic);
  }
  for (const [topic, since] of asked) {
    for (const [, source] of sourcesOf(subscriber, topic)) source.asked.set(topic, since);
  }
  if (whole === undefined) renewFeeds(subscriber, ports);
}

function beginFeed(source: Source, feed: string, count: number): void {
  source.feed = feed;
  source.count = source.known = count;
  source.ticks.gap = 0;
  for (const [at, mail] of source.ahead) {
    if (mail.feed !== feed || at <= count) source.ahead.delete(at);
    else source.known = Math.max(source.known, at);
  }
}

function hold(subscriber: Subscriber, source: Source, topic: Topic, ports: SubscriberPorts): void {
  source.asked.delete(topic);
  source.held.add(topic);
  if (sourcesOf(subscriber, topic).every(([, { held }]) => held.has(topic))) ports.started(topic);
}

function refuse(
  subscriber: Subscriber,
  topics: readonly Topic[],
  why: SubscriptionRefusal,
  ports: SubscriberPorts,
): void {
  for (const topic of topics) {
    unsubscribe(subscriber, topic, ports);
    ports.refused(topic, why);
  }
}

function deliverInTurn(source: Source, ports: SubscriberPorts): void {
  for (let mail; (mail = source.ahead.get(source.count + 1)) !== undefined;) {
    source.ahead.delete(++source.count);
    source.ticks.gap = 0;
    const { key, event } = mail;
    if (source.held.has(null)) ports.deliver(null, event);
    if (key !== undefined && source.held.has(key)) ports.deliver(key, event);
  }
}

/** Gives up all events that are known and have not come. */
function skipGaps(source: Source, ports: SubscriberPorts): void {
  for (const next of [...source.ahead.keys(), source.known + 1].sort((a, b) => a - b)) {
    if (next <= source.count + 1) continue;
    source.count = next - 1;
    tellMissed(source, ports);
    deliverInTurn(source, ports);
  }
  source.ticks.gap = 0;
}

/** The key of a lost event is not known, so all topics of its shard are told. */
function tellMissed({ held }: Source, ports: SubscriberPorts): void {
  for (const topic of held) ports.deliver(topic, missed);
}

function sendWish(
  subscriber: Subscriber,
  shard: number,
  source: Source,
  ports: SubscriberPorts,
): void {
  const { session, sources: { length: shards } } = subscriber;
  const address = { session, number: source.sent = ++subscriber.sent, shard, shards };
  source.ticks.message = 0;
  ports.send({ type: subscribeType, ...address, keys: keysOf(source) }, source.attempts);
}

/** The keys that are wanted of a shard; null if that is all of them, or too many to name. */
function keysOf({ held, asked }: Source): string[] | null {
  if (held.size + asked.size > eventLimits.keys || held.has(null) || asked.has(null)) return null;
  const keys = [...held, ...asked.keys()].filter((topic) => topic !== null);
  return areFewKeys(keys) ? keys : null;
}

function isIdle({ held, asked }: Source): boolean {
  return held.size + asked.size === 0;
}

/** The shards that have events of a topic. */
function sourcesOf({ sources }: Subscriber, topic: Topic): [shard: number, source: Source][] {
  if (topic === null) return [...sources.entries()];
  const shard = shardOf(topic, sources.length);
  const source = sources[shard];
  return source === undefined ? [] : [[shard, source]];
}
