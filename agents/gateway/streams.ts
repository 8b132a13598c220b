// Server-sent events: `GET /AGENT/events?key=KEY` for one entity, and without a key for all. The
// gateway subscribes to each agent once (core/messages/subscriber.ts), however many streams it has.
//
// The response begins only when the subscription is confirmed, so a reader that has the headers is
// told of every gap. Each step writes to a few hundred streams, and events that arrive meanwhile
// share the next write. So many streams delay only events, and not the gateway's requests.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import {
  describeRefusal,
  missed,
  subscribeType,
  type SubscriptionRefusal,
} from "../../core/messages/events.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { asksForStream, retryLine } from "../../core/contract/http_rules.ts";
import type { AgentId } from "../../core/id.ts";
import {
  hearAgent,
  newSubscriber,
  renewFeeds,
  subscribe,
  type SubscriberPorts,
  tickMs,
  tickSubscriber,
  type Topic,
  unsubscribe,
} from "../../core/messages/subscriber.ts";
import { quote } from "../../core/text/wording.ts";
import {
  askToRetry,
  beginEvents,
  errorAnswer,
  type GatewayAnswer,
  respond,
  stoppingAnswer,
  wrongMethod,
} from "../http/answer.ts";
import { refuseEncoding } from "../http/encoding.ts";
import { enterReserve, leaveReserve } from "./reserve.ts";
import { shardingOf } from "./shards.ts";
import type { Channel, EventStreamRequest, Gateway, GatewayContext, Publisher } from "./state.ts";
import { crowdedAnswer, frameOf, lateAnswer, started, writesMax } from "./stream_texts.ts";
import { ChangeStreams } from "./change_streams.ts";
import { hearEvent, noteLive } from "../../core/messages/follower.ts";

/** How often each stream gets a comment, so that proxies keep it and a reader that has gone is noticed. */
const heartbeatMs = 15_000;

/**
 * A channel without streams is kept this long, so that a reader that reconnects can be told that it
 * missed nothing. At most `lingeringMax` are kept.
 */
const lingerMs = 10_000;
const lingeringMax = 10_000;

/**
 * How many characters a channel buffers for its streams. Beyond that, the buffered events are
 * dropped and the readers are told of the gap.
 */
const unsentMax = 1 << 20;

/** Takes a request for the events of an agent. Returns the answer that refuses it, if any. */
export function openStream(
  state: Gateway,
  ctx: GatewayContext,
  request: HttpRequest,
  agent: AgentId,
): GatewayAnswer | undefined {
  const { id, method, query, headers } = request;
  if (method !== "GET" && method !== "HEAD") return wrongMethod(method, "GET");
  const refusal = refuseEncoding(query);
  if (refusal !== undefined) return refusal;
  const [first, ...others] = new URLSearchParams(query);
  // A misspelt name must not subscribe to all keys.
  if (first !== undefined && (first[0] !== "key" || others.length > 0)) {
    return errorAnswer(400, `The query is ${quote(query)}, expected key=KEY or none`, true);
  }
  if (first === undefined && !mayStreamAll(agent, ctx)) return unlistedAnswer(agent);
  const reader: EventStreamRequest = {
    origin: headers["origin"],
    lastId: headers["last-event-id"] || undefined,
    isEventSource: asksForStream(headers),
    endsAt: ctx.now + ctx.attrs.timeoutMs,
  };
  if (state.isStopping) return void turnAway(state, ctx, id, reader, stoppingAnswer);
  const { streams } = state;
  const channel = channelOf(state, ctx, agent, first?.[1] ?? null);
  streams.lingering.delete(channel);
  streams.channels.set(id, channel);
  if (channel.id !== undefined) return void beginStream(ctx, channel, id, reader);
  const hasRoom = enterReserve(state.reserve, request, () => groupsOf(channel, ctx));
  if (hasRoom) channel.waiting.set(id, reader);
  else turnAway(state, ctx, id, reader, crowdedAnswer(agent));
}

/**
 * Whether a reader may stream the events of all entities. That reveals their keys, so it needs the
 * same permission as a list.
 */
function mayStreamAll(agent: AgentId, ctx: GatewayContext): boolean {
  return ctx.attrs.list.includes(agent) ||
    ctx.system.declaredBy(agent)?.keyedBy === undefined;
}

function groupsOf({ agent, topic }: Channel, ctx: GatewayContext): unknown[] {
  const sharding = topic === null ? undefined : shardingOf(agent, ctx);
  return [agent, sharding && shardOf(topic, sharding.into), subscribeType, topic];
}

/** The streams that can be resumed. They share the subscriptions of this file, and its timer. */
export function changeStreamsOf(state: Gateway, ctx: GatewayContext): ChangeStreams {
  return new ChangeStreams(state, ctx, {
    publisherOf: (agent) => publisherOf(state, agent),
    want: (agent, key) => channelOf(state, ctx, agent, key).id !== undefined,
    unwant(agent, key) {
      const channel = publisherOf(state, agent).channels.get(key);
      const isUsed = channel === undefined || channel.open.size + channel.waiting.size > 0 ||
        state.streams.lingering.has(channel);
      if (!isUsed) closeChannel(state, ctx, channel);
    },
  });
}

/** Forgets a stream that has ended, and lets its channel linger if it was the last one. */
export function dropStream(state: Gateway, ctx: GatewayContext, exchange: number): void {
  const { channels, lingering } = state.streams;
  const channel = channels.get(exchange);
  if (channel === undefined) return;
  channels.delete(exchange);
  channel.open.delete(exchange);
  channel.waiting.delete(exchange);
  leaveReserve(state.reserve, exchange);
  if (channel.open.size + channel.waiting.size > 0) return;
  if (channel.id === undefined) return closeChannel(state, ctx, channel);
  lingering.set(channel, ctx.now + lingerMs);
  const [oldest] = lingering.size > lingeringMax ? lingering.keys() : [];
  if (oldest !== undefined) closeChannel(state, ctx, oldest);
}

/** Handles an agent's message if it belongs to a subscription. Returns whether it did. */
export function takeEvent(state: Gateway, ctx: GatewayContext, message: AnyMessage): boolean {
  const publisher = state.streams.publishers.get(ctx.from);
  return publisher !== undefined &&
    (hearAgent(publisher.subscriber, message, portsOf(state, ctx, publisher)) ||
      (publisher.queries.size > 0 && changeStreamsOf(state, ctx).take(message)));
}

/**
 * Closes expired channels, times out waiting readers, renews subscriptions and sends heartbeats.
 * The timer runs while there are channels.
 */
export function tickStreams(state: Gateway, ctx: GatewayContext): void {
  const { streams } = state;
  for (const [channel, endsAt] of streams.lingering) {
    if (endsAt > ctx.now) break;
    closeChannel(state, ctx, channel);
  }
  for (const channel of streams.starting) {
    for (const [id, reader] of channel.waiting) {
      if (reader.endsAt <= ctx.now) turnAway(state, ctx, id, reader, lateAnswer(channel.agent));
    }
  }
  const beats = ctx.now >= streams.heartbeatAt;
  if (beats) streams.heartbeatAt = ctx.now + heartbeatMs;
  changeStreamsOf(state, ctx).tick(beats);
  streams.isTicking = false;
  for (const publisher of streams.publishers.values()) {
    tickSubscriber(publisher.subscriber, portsOf(state, ctx, publisher));
    if (beats) {
      for (const each of publisher.channels.values()) addText(state, ctx, each, ":\n\n");
    }
    streams.isTicking ||= publisher.channels.size > 0;
  }
  if (streams.isTicking) ctx.setTimer("tick", tickMs);
}

/** Writes to the next streams for which text waits. */
export function writeStreams({ streams }: Gateway, ctx: GatewayContext, most = writesMax): void {
  for (let writes = 0; writes < most; writes++) {
    if (streams.writing.exchanges.length === 0) {
      const [channel] = streams.due;
      if (channel === undefined) return;
      streams.due.delete(channel);
      streams.writing = { text: channel.unsent, exchanges: [...channel.open] };
      channel.id = channel.latestId;
      channel.unsent = "";
    }
    const { text, exchanges } = streams.writing;
    const id = exchanges.pop();
    if (id !== undefined) ctx.output("http", { type: "chunk", id, text });
  }
  ctx.setTimer("write", 0);
}

/**
 * Follows a change of the grid. Ends the streams of agents that are no longer exposed, and the
 * all-keys streams of agents that are no longer listed. Renews the other subscriptions, since their
 * agents may have moved.
 */
export function regridStreams(state: Gateway, ctx: GatewayContext): void {
  for (const publisher of state.streams.publishers.values()) {
    const { agent, subscriber } = publisher;
    if (!ctx.attrs.expose.includes(agent)) {
      const answer = errorAnswer(404, `${agent} is no longer exposed`, true);
      endStreams(state, ctx, (channel) => channel.agent === agent, answer);
      continue;
    }
    const all = publisher.channels.get(null);
    if (all !== undefined && !mayStreamAll(agent, ctx)) {
      endStreams(state, ctx, (channel) => channel === all, unlistedAnswer(agent));
    }
    renewFeeds(subscriber, portsOf(state, ctx, publisher));
  }
}

/** Ends all streams, or those of some channels. Readers come back by themselves, and are then told of the gap. */
export function endStreams(
  state: Gateway,
  ctx: GatewayContext,
  isEnded: (channel: Channel) => boolean = () => true,
  answer = stoppingAnswer,
): void {
  writeStreams(state, ctx, Infinity);
  for (const [id, channel] of state.streams.channels) {
    if (!isEnded(channel)) continue;
    const reader = channel.waiting.get(id);
    if (reader !== undefined) turnAway(state, ctx, id, reader, answer);
    else {
      ctx.output("http", { type: "end", id });
      dropStream(state, ctx, id);
    }
  }
  for (const channel of state.streams.lingering.keys()) {
    if (isEnded(channel)) closeChannel(state, ctx, channel);
  }
}

function publisherOf({ streams, life }: Gateway, agent: AgentId): Publisher {
  return streams.publishers.getOrInsertComputed(agent, () => ({
    agent,
    subscriber: newSubscriber(life),
    channels: new Map(),
    follower: new Map(),
    queries: new Map(),
  }));
}

function channelOf(state: Gateway, ctx: GatewayContext, agent: AgentId, topic: Topic): Channel {
  const { streams } = state;
  const publisher = publisherOf(state, agent);
  const known = publisher.channels.get(topic);
  if (known !== undefined) return known;
  const channel: Channel = {
    agent,
    topic,
    waiting: new Map(),
    open: new Set(),
    id: undefined,
    unsent: "",
    latestId: "",
  };
  publisher.channels.set(topic, channel);
  streams.starting.add(channel);
  subscribe(publisher.subscriber, topic, portsOf(state, ctx, publisher));
  if (streams.isTicking) return channel;
  streams.isTicking = true;
  streams.heartbeatAt = ctx.now + heartbeatMs;
  ctx.setTimer("tick", tickMs);
  return channel;
}

function closeChannel(state: Gateway, ctx: GatewayContext, channel: Channel): void {
  const { publishers, starting, lingering } = state.streams;
  const publisher = publishers.get(channel.agent);
  lingering.delete(channel);
  if (channel.topic !== null && publisher?.follower.has(channel.topic)) return;
  starting.delete(channel);
  if (!publisher?.channels.delete(channel.topic)) return;
  unsubscribe(publisher.subscriber, channel.topic, portsOf(state, ctx, publisher));
}

function portsOf(
  state: Gateway,
  ctx: GatewayContext,
  { agent, channels, follower }: Publisher,
): SubscriberPorts {
  const followerPorts = () => changeStreamsOf(state, ctx).portsOf(agent);
  return {
    send: (wish) => ctx.system.sendUnchecked(agent, wish),
    started(topic) {
      const channel = channels.get(topic);
      if (channel === undefined) return;
      state.streams.starting.delete(channel);
      channel.id = channel.latestId = nextId(state);
      for (const [id, reader] of channel.waiting) {
        leaveReserve(state.reserve, id);
        beginStream(ctx, channel, id, reader);
      }
      channel.waiting.clear();
      noteLive(follower, topic, followerPorts());
    },
    deliver(topic, event) {
      const channel = channels.get(topic);
      if (channel?.id === undefined || hearEvent(follower, topic, event, followerPorts())) return;
      if (channel.unsent.length > unsentMax) channel.unsent = frameOf(missed);
      channel.latestId = nextId(state);
      addText(state, ctx, channel, `id: ${channel.latestId}\n${frameOf(event)}`);
    },
    refused(topic, why) {
      for (const { owner } of (topic !== null && follower.get(topic)?.readers) || []) {
        changeStreamsOf(state, ctx).end(owner, refusalAnswer(agent, why));
      }
      for (const [id, reader] of channels.get(topic)?.waiting ?? []) {
        // Only a full agent is worth a retry, so other refusals are final for a reconnecting reader
        // too.
        const lastId = why === "full" ? reader.lastId : undefined;
        turnAway(state, ctx, id, { ...reader, lastId }, refusalAnswer(agent, why));
      }
    },
  };
}

/**
 * A new event id, unique across channels, gateways and restarts. So a reader that presents a
 * channel's latest id has missed none of its events.
 */
function nextId(state: Gateway): string {
  return `${state.life}-${++state.streams.ids}`;
}

function addText({ streams }: Gateway, ctx: GatewayContext, channel: Channel, text: string): void {
  if (channel.id === undefined) return;
  if (channel.open.size === 0) {
    channel.id = channel.latestId;
    channel.unsent = "";
    return;
  }
  channel.unsent += text;
  if (streams.due.size === 0) ctx.setTimer("write", 0);
  streams.due.add(channel);
}

/**
 * Sends a stream's headers and first frame. The id and the notice of a gap share that frame, or a
 * reader that disconnects between them would never learn of the gap.
 */
function beginStream(
  ctx: GatewayContext,
  channel: Channel,
  id: number,
  reader: EventStreamRequest,
): void {
  const isBehind = reader.lastId !== undefined && reader.lastId !== channel.id;
  // With a name, an event does not reach `onmessage`.
  const frame = isBehind ? frameOf(missed) : `event: ${started.type}\n${frameOf(started)}`;
  const text = `${retryLine}id: ${channel.id}\n${frame}`;
  beginEvents(ctx, id, reader.origin);
  ctx.output("http", { type: "chunk", id, text });
  channel.open.add(id);
}

/**
 * Refuses a request for a stream. A reconnecting reader is asked to retry instead, and so is any
 * `EventSource` while the box stops.
 */
function turnAway(
  state: Gateway,
  ctx: GatewayContext,
  id: number,
  { origin, lastId, isEventSource }: EventStreamRequest,
  answer: GatewayAnswer,
): void {
  dropStream(state, ctx, id);
  const retries = lastId !== undefined || (isEventSource && answer === stoppingAnswer);
  if (!retries) return respond(ctx, id, answer, origin);
  // No channel has the id 0, so the reader is told of the gap again once it has reconnected.
  askToRetry(ctx, id, origin, `id: 0\n${frameOf(missed)}`);
}

function unlistedAnswer(agent: AgentId): GatewayAnswer {
  const why = `the gateway's attr "list" does not name it. Ask for one key, by key=KEY`;
  return errorAnswer(403, `Cannot stream the events of all keys of ${quote(agent)}: ${why}`, true);
}

function refusalAnswer(agent: AgentId, why: SubscriptionRefusal): GatewayAnswer {
  return errorAnswer(why === "full" ? 503 : 400, describeRefusal(agent, why), true);
}
