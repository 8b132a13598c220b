// The proxy of a replicated agent. Every box of the grid has one, under the agent's name. It finds
// the acting executor (the one that runs the agent), forwards messages to it, and delivers what the
// agent sends. It keeps the messages of each sender and receiver in order, even across a failover
// of this agent. docs/reference/known_issues.md has the exception between two replicated agents.

import { z } from "zod";
import { assert } from "../../core/error.ts";
import type { AnyMessage, ContextOf } from "../../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { internalsOf, passTo } from "../../core/host/handlers/context.ts";
import type { Json } from "../../core/data/data.ts";
import type { KnownExecutor, KnownShards } from "../../core/grid/proxies.ts";
import { eventProtocol, type Subscribe, subscribeType } from "../../core/messages/events.ts";
import { failureType } from "../../core/messages/failure.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength, oldLineBytesMax, roughLength } from "../../core/data/lengths.ts";
import { groupOf, partType, shardIn } from "../../core/grid/parts.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { scaledIntervalMs, scaledMs } from "../../core/grid/timing.ts";
import { askingShardOf, receiptType, requestTagOf } from "../../core/contract/tags.ts";
import { deadlineIn, withDeadline } from "../../core/messages/deadline.ts";
import { largeValueLength } from "../../core/messages/bulk.ts";
import { failureTo } from "../../core/host/requests/requests.ts";
import { agentIdAttr } from "../ids.ts";
import { setNewest } from "../maps.ts";
import {
  forgetAbandoned,
  gatherLimits,
  type GatherPorts,
  type Gathers,
  interceptAnswer,
  newGathers,
  partAddressOf,
  scatter,
  takePart,
} from "./gather/gather.ts";
import { proxyProtocol } from "./protocol.ts";
import {
  isInspection,
  type Relay,
  relayField,
  resultType,
} from "../../core/messages/inspection.ts";
import { withTrace } from "./with_trace.ts";

/**
 * The most messages that a proxy queues for a shard while it looks for the acting executor. Further
 * ones are dropped.
 */
const heldMax = 20_000;

/**
 * The first `heldMin` queued messages may have up to 1 MiB each. Later or longer messages, and all
 * requests, share a budget of `extraLengthMax` characters.
 */
const heldMin = 1000;
const extraLengthMax = 16 << 20;

/**
 * How long a proxy trusts its last news of the acting executor, and how often it polls the
 * executors while messages are queued.
 */
const askMs = ({ attrs }: ProxyContext): number => scaledIntervalMs(50, attrs.electionTimeoutMs);

/**
 * The initial failover timeout: how long messages stay queued before the proxy asks another
 * executor to take over. Consecutive attempts back off exponentially.
 */
const failoverMsMin = 300;

/**
 * The most senders, and the most receivers, whose latest term a proxy remembers in order to keep
 * their messages in order. The least recently used are evicted.
 */
const knownMax = 10_000;

export const proxyAttrs = z.strictObject({
  /**
   * The executors of each shard; an unsharded agent counts as one shard. The attr keeps the name
   * `actors` for compatibility with older boxes.
   */
  actors: z.array(z.array(agentIdAttr)),
  /** The field that says which shard a message belongs to. */
  by: z.string().optional(),
  /**
   * During a handover: the executors that the agent is leaving. They get no new messages, but may
   * still answer or return earlier ones.
   */
  leaving: z.array(agentIdAttr).optional(),
  /** The replicas' election timeout, if the grid sets one. The proxy's timeouts scale with it. */
  electionTimeoutMs: z.int().positive().optional(),
});

/** What a proxy knows of one shard. */
interface ShardProxy extends KnownExecutor {
  term: number;
  /**
   * Until this time, messages go straight to `executor`. Later ones are queued until an executor
   * confirms that it runs the agent.
   */
  sureUntil: number;
  /** The messages that wait for an acting executor, sorted by sequence number. */
  held: Mail[];
  /** The total length of the messages that count towards the budget `extraLengthMax`. */
  extraLength: number;
  /** When to ask another executor to run the agent, if messages still wait then. */
  moveAt: number;
  /**
   * How many requests to take over were sent since an acting executor was last heard. This is the
   * exponent of the backoff.
   */
  moves: number;
  /** The sequence number of the latest incoming message. */
  count: number;
  /**
   * For each sender, the sequence number of its latest forwarded message, and the term of the
   * executor that the message went to.
   */
  readonly passed: Map<AgentId, { readonly number: number; readonly term: number }>;
  /** For each receiver, the term of the latest message that was delivered to it. */
  readonly heard: Map<AgentId, number>;
  /**
   * The term assumed for a receiver that is not in `heard`: the highest term evicted from that map.
   */
  heardByOthers: number;
  /**
   * The most recently used keys of `passed` and `heard`. Consecutive messages often share a key,
   * and can then skip the slow move of its entry to the end of the map.
   */
  lastSender: AgentId | undefined;
  lastReceiver: AgentId | undefined;
}

/** A message for the agent. */
interface Mail {
  readonly from: AgentId;
  readonly message: AnyMessage;
  readonly number: number;
  /** When the sender times out. Set only for a queued request that has a deadline. */
  readonly endsAt?: number;
  /** The message's trace context (`traceparent`), saved while the message is queued. */
  readonly trace?: string;
}

const parts = { attrs: proxyAttrs, protocol: proxyProtocol, timers: ["ask", "forget"] } as const;

/** The messages that the runtime sends on an agent's behalf, outside the agent's own protocol. */
const hostProtocol = { [failureType]: z.object({}), [receiptType]: z.object({}), ...eventProtocol };

type Returned = Omit<Mail, "number"> & { readonly number?: number; readonly term?: number };

type Hand = z.infer<typeof proxyProtocol["ovid.hand"]>;

type ProxyContext = ContextOf<typeof parts>;

interface ProxyState extends KnownShards {
  readonly shards: readonly ShardProxy[];
  /** The open lists and counts. A change of the grid drops them, and their callers ask again. */
  readonly gathers: Gathers;
}

/** The state and attrs of the proxy that this one replaces in a change of the grid. */
type Before = { readonly state: ProxyState; readonly attrs: z.infer<typeof proxyAttrs> };

/** The rules of a proxy. A test can break one to check that the error is noticed. */
export type ProxyRules = typeof proxyRules;

/** The rules that a proxy uses outside tests. */
export const proxyRules = {
  /** Maps the value of a message's shard key to one of `into` shards. All proxies must agree. */
  shardOf: (value: Json | undefined, into: number, _proxy: AgentId) => shardOf(value, into),
  /**
   * Chooses the shard for a message that was in flight during resharding, given its shard before
   * and after.
   */
  shardAfterChange: (_old: number, present: number) => present,
};

/** Defines the proxy for the agent type `inner`. */
export function proxyOf(inner: AgentDefinition, rules: ProxyRules = proxyRules): AgentDefinition {
  const forward = (state: ProxyState, message: AnyMessage, ctx: ProxyContext) => {
    const proxy = state.shards[shardFor(message, ctx, rules)];
    if (proxy !== undefined) admitMail(proxy, message, ctx);
  };
  // A failure or receipt for the agent's own question has no shard key, but must reach the shard
  // that asked. If the message does not name that shard, all shards get it.
  const toAll = (state: ProxyState, failure: AnyMessage, ctx: ProxyContext) =>
    askingShardOf(failure) === undefined
      ? state.shards.forEach((proxy) => admitMail(proxy, failure, ctx))
      : forward(state, failure, ctx);
  const taken = Object.keys(inner.on);
  return defineAgent({
    ...parts,
    type: partType(inner.type, "proxy"),
    doc: `Takes mail for a ${inner.type} that lives on several boxes.`,
    protocol: { ...inner.protocol, ...proxyProtocol, ...hostProtocol },
    ...inner.fromClients && { fromClients: inner.fromClients },
    ...inner.asks && { "~failed": toAll },
    "~forHost": (state: ProxyState, message: AnyMessage, ctx: ProxyContext) =>
      isInspection(message.type)
        ? passInspection(state, message, ctx, inner)
        : passSubscription(state, message as Subscribe, ctx),
    "~inherit": (state: ProxyState, ctx: ProxyContext, before: Before) =>
      inherit(state, before, ctx, rules),
    "~leave": relayHeld,
    init: ({ actors: executors }: z.infer<typeof proxyAttrs>): ProxyState => ({
      shards: executors.map(newProxy),
      gathers: newGathers(),
    }),
    on: {
      ...Object.fromEntries(taken.map((type) => [type, forward])),
      "ovid.acting": onActing,
      "ovid.busy": onBusy,
      "ovid.back": (state: ProxyState, mail: Returned, ctx: ProxyContext) =>
        onReturned(state, mail, ctx, rules),
      "ovid.hand": (state: ProxyState, hand: Hand, ctx: ProxyContext) =>
        onHanded(state, hand, ctx, inner),
      "ovid.gathered": (state: ProxyState, { to, message }: Hand, ctx: ProxyContext) => {
        if (isProxyBeside(ctx.from, ctx)) {
          takePart(state.gathers, to, message, portsOf(state, ctx, inner));
        }
      },
    },
    onTimer: { ask: askWhoActs, forget: forgetGathers },
  } as never);
}

function newProxy(): ShardProxy {
  return {
    term: 0,
    executor: undefined,
    sureUntil: 0,
    held: [],
    extraLength: 0,
    moveAt: 0,
    moves: 0,
    count: 0,
    passed: new Map(),
    heard: new Map(),
    heardByOthers: 0,
    lastSender: undefined,
    lastReceiver: undefined,
  };
}

function shardFor(message: AnyMessage, { attrs, self }: ProxyContext, rules: ProxyRules): number {
  const { actors: executors, by } = attrs;
  if (by === undefined) return 0;
  return askingShardOf(message) ?? rules.shardOf(message[by], executors.length, self);
}

/**
 * Takes over from the previous proxy after a change of the grid. If the agent still has the same
 * replica groups, the whole state is kept. Otherwise only the queued messages are, and they are
 * routed anew.
 */
function inherit(state: ProxyState, before: Before, ctx: ProxyContext, rules: ProxyRules): void {
  const { actors: executors } = ctx.attrs;
  const [was, now] = [before.attrs.actors, executors].map(([[first = ""] = []]) => groupOf(first));
  if (was === now) {
    for (const [shard, proxy] of state.shards.entries()) {
      Object.assign(proxy, before.state.shards[shard]);
      if (!executors[shard]?.some((executor) => executor === proxy.executor)) {
        proxy.executor = undefined;
      }
    }
    return ctx.setTimer("ask", 0);
  }
  // Continue the sequence numbers, so that messages returned by the old executors sort before new
  // ones.
  for (const proxy of state.shards) {
    proxy.count = Math.max(...before.state.shards.map(({ count }) => count));
  }
  for (const [old, { held }] of before.state.shards.entries()) {
    for (const mail of held) readmit(state, mail, old, ctx, rules);
  }
}

/**
 * Queues a message for its new shard after a handover. The message was meant for shard `old`, and
 * has had no effect there.
 */
function readmit(
  state: ProxyState,
  mail: Mail,
  old: number,
  ctx: ProxyContext,
  rules: ProxyRules,
): void {
  const { message } = mail;
  // Drop subscriptions and inspections: their keys were chosen for the old shards, and their
  // senders retry.
  if (message.type === subscribeType || isInspection(message.type)) return;
  const isForAll = message.type === failureType && askingShardOf(message) === undefined;
  const shard = rules.shardAfterChange(old, shardFor(message, ctx, rules));
  for (const proxy of isForAll ? state.shards : [state.shards[shard]]) {
    if (proxy !== undefined && !isOvertaken(proxy, mail, 0)) holdMail(proxy, mail, ctx);
  }
}

/**
 * Relays the queued messages when this proxy is removed because the agent has moved to a single
 * box. Clients of other boxes are told the new location, and retry there.
 */
function relayHeld(state: ProxyState, ctx: ProxyContext): void {
  for (const { from, message, trace } of state.shards.flatMap(({ held }) => held)) {
    // An agent without shards would answer the question for a part as if it were the caller's.
    if (partAddressOf(message) !== undefined) continue;
    internalsOf(ctx).tracing.enter(trace);
    internalsOf(ctx).relay(from, nameOf(ctx), message);
  }
}

/** The agent that a proxy stands for. */
const nameOf = ({ self }: ProxyContext) => self.slice(0, self.lastIndexOf("/at/")) as AgentId;

/** Whether an id is that of a proxy of the same agent. */
const isProxyBeside = (id: string, ctx: ProxyContext) => id.startsWith(`${nameOf(ctx)}/at/`);

/**
 * Routes a subscription to the shard that it names, or to all shards if the subscriber does not
 * know their current number. A subscriber learns that number from its first answer.
 */
function passSubscription(state: ProxyState, wish: Subscribe, ctx: ProxyContext): void {
  const shards = state.shards.length;
  for (const [shard, proxy] of state.shards.entries()) {
    if (wish.shards === shards && wish.shard !== shard) continue;
    admitMail(proxy, { ...wish, shard, shards }, ctx);
  }
}

/**
 * Routes an inspection. One about an entity goes to that entity's shard, any other action is relayed
 * from shard to shard, and a list or a count goes to all shards at once.
 */
function passInspection(
  state: ProxyState,
  { [relayField]: _, ...question }: AnyMessage,
  ctx: ProxyContext,
  inner: AgentDefinition,
): void {
  const { type, key } = question;
  const { shards, gathers } = state;
  if (type !== "ovid.entity" && type !== "ovid.work") {
    const wasIdle = gathers.open.size === 0;
    scatter(gathers, ctx.from, question, portsOf(state, ctx, inner));
    if (wasIdle && gathers.open.size > 0) ctx.setTimer("forget", gatherLimits.forgetMs);
  } else if (key === undefined) beginRelay(state, ctx.from, question, ctx);
  else {
    const proxy = shards[shardOf(key, shards.length)];
    if (proxy !== undefined) admitMail(proxy, question, ctx);
  }
}

function portsOf(state: ProxyState, ctx: ProxyContext, { sortable }: AgentDefinition): GatherPorts {
  return {
    self: ctx.self,
    now: ctx.now,
    shards: state.shards.length,
    sortable,
    ask(shard, caller, question) {
      const proxy = state.shards[shard];
      if (proxy !== undefined) admitMail(proxy, question, ctx, caller);
    },
    relay: (caller, question) => beginRelay(state, caller, question, ctx),
    answer: (caller, answer) => passTo(ctx, caller, answer),
  };
}

function forgetGathers({ gathers }: ProxyState, ctx: ProxyContext): void {
  forgetAbandoned(gathers, ctx.now);
  if (gathers.open.size > 0) ctx.setTimer("forget", gatherLimits.forgetMs);
}

function beginRelay(
  state: ProxyState,
  caller: AgentId,
  question: AnyMessage,
  ctx: ProxyContext,
): void {
  const relay: Relay = { shard: 0, shards: state.shards.length };
  relayInspection(state, caller, { ...question, [relayField]: relay } as AnyMessage, ctx);
}

/**
 * Passes an inspection query on to the next shard. If the number of shards has changed meanwhile,
 * the query is dropped, and the caller's retry starts over.
 */
function relayInspection(
  state: ProxyState,
  caller: AgentId,
  question: AnyMessage,
  ctx: ProxyContext,
): void {
  const { shard, shards } = question[relayField] as Relay;
  const proxy = state.shards[shard];
  if (proxy !== undefined && shards === state.shards.length) {
    admitMail(proxy, question, ctx, caller);
  }
}

function onActing(state: ProxyState, { term }: { term: number }, ctx: ProxyContext): void {
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined) learnExecutor(proxy, term, ctx);
}

function onBusy(state: ProxyState, { term }: { term: number }, ctx: ProxyContext): void {
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined && term >= proxy.term) proxy.moveAt = ctx.now + failoverMs(proxy, ctx);
}

/**
 * Queues a message again that an executor has returned. Only these messages are forwarded twice,
 * because they certainly had no effect: the agent may not expect duplicates.
 */
function onReturned(
  state: ProxyState,
  { from, message, number = 0, term }: Returned,
  ctx: ProxyContext,
  rules: ProxyRules,
): void {
  const mail = withTrace({ from, message, number }, ctx);
  if (ctx.attrs.leaving?.includes(ctx.from)) {
    return readmit(state, mail, shardIn(groupOf(ctx.from), nameOf(ctx))?.shard ?? 0, ctx, rules);
  }
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined && !isOvertaken(proxy, mail, term)) holdMail(proxy, mail, ctx);
}

function onHanded(state: ProxyState, hand: Hand, ctx: ProxyContext, inner: AgentDefinition): void {
  const { term, more = [] } = hand;
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined) learnExecutor(proxy, term, ctx);
  else if (!ctx.attrs.leaving?.includes(ctx.from)) return;
  const { shards, gathers } = state;
  for (const { to, message } of [hand, ...more]) {
    const relayed = message.type === resultType ? message[relayField] : undefined;
    if (proxy === undefined) {
      // An executor that the agent is leaving has no `proxy`. Its messages count as term 0, before
      // any term of the new executors.
      if (relayed === undefined && shards.every((each) => admitInOrder(each, to, 0))) {
        passTo(ctx, to, message);
      }
    } else if (relayed !== undefined) {
      const asker = partAddressOf(relayed)?.proxy;
      if (asker === undefined) relayInspection(state, to, relayed as AnyMessage, ctx);
      else if (asker === ctx.self) takePart(gathers, to, message, portsOf(state, ctx, inner));
      else if (isProxyBeside(asker, ctx)) {
        // An executor answers a client through the proxy that the client has used last.
        passTo(ctx, asker as AgentId, { type: "ovid.gathered", to, message });
      }
    } else if (admitInOrder(proxy, to, term)) {
      const isIntercepted = gathers.open.size > 0 &&
        interceptAnswer(gathers, to, shards.indexOf(proxy), message, portsOf(state, ctx, inner));
      if (!isIntercepted) passTo(ctx, to, message);
    }
  }
}

/**
 * Polls the executors of each shard that has queued messages. After the failover timeout, asks
 * another executor to take over.
 */
function askWhoActs(state: ProxyState, ctx: ProxyContext): void {
  for (const [shard, proxy] of state.shards.entries()) {
    if (proxy.held.length === 0) continue;
    ctx.setTimer("ask", askMs(ctx));
    const executors = ctx.attrs.actors[shard] ?? [];
    for (const executor of executors) {
      ctx.sendTo(executor, { type: "ovid.who", door: ctx.self, term: proxy.term });
    }
    const awaited = proxy.executor === undefined ? executors : [proxy.executor];
    // The group has its own wait for a box on an open link, and must get the first turn.
    const { peers } = internalsOf(ctx);
    const isPatient = ctx.attrs.electionTimeoutMs === undefined &&
      !awaited.some((each) => peers.isClosed(each));
    const extraMs = isPatient ? peers.openLinkMs : 0;
    if (ctx.now >= proxy.moveAt + extraMs) askToLead(proxy, executors, ctx);
  }
}

function admitMail(
  proxy: ShardProxy,
  message: AnyMessage,
  ctx: ProxyContext,
  from = ctx.from,
): void {
  const mail = { from, message, number: ++proxy.count };
  const { executor, sureUntil, held } = proxy;
  const isSure = executor !== undefined && ctx.now < sureUntil && held.length === 0;
  if (isSure) passToExecutor(proxy, executor, mail, ctx);
  else holdMail(proxy, withTrace(mail, ctx), ctx);
}

/** Returns the state of the shard whose executor sent the current message, if any. */
function proxyTo(
  state: ProxyState,
  { attrs: { actors: executors }, from }: ProxyContext,
): ShardProxy | undefined {
  return state.shards[executors.findIndex((shard) => shard.includes(from))];
}

/**
 * Records the current message's sender as the acting executor, and flushes the queue to it. Does
 * nothing if the proxy knows a later term.
 */
function learnExecutor(proxy: ShardProxy, term: number, ctx: ProxyContext): void {
  if (term < proxy.term) return;
  proxy.term = term;
  proxy.executor = ctx.from;
  proxy.sureUntil = ctx.now + askMs(ctx);
  proxy.moves = 0;
  if (proxy.held.length === 0) return;
  for (const mail of proxy.held.splice(0)) {
    const leftMs = (mail.endsAt ?? Infinity) - ctx.now;
    if (leftMs < 0) continue;
    const message = leftMs === Infinity ? mail.message : withDeadline(mail.message, { leftMs });
    const previous = internalsOf(ctx).tracing.enter(mail.trace);
    passToExecutor(proxy, ctx.from, { ...mail, message }, ctx);
    internalsOf(ctx).tracing.enter(previous);
  }
}

/**
 * Whether a returned message must be dropped, because an executor of a later term already has a
 * later message from the same sender:
 *
 * 1. The proxy passes m1 to executor A.
 * 2. B takes over, and the proxy passes m2 to B.
 * 3. A returns m1. B would get it after m2, so the proxy drops it, as a broken link would.
 */
function isOvertaken({ passed }: ShardProxy, { from, number }: Mail, term = Infinity): boolean {
  const latest = passed.get(from);
  return latest !== undefined && latest.number > number && latest.term > term;
}

/**
 * Whether a message of this term may still be delivered to `to`; if so, records the term. An
 * executor's messages follow from committed records, so they stay valid after a failover, but only
 * until the receiver has heard from a later executor:
 *
 * 1. Executor A commits a step and sends m1, which is slow.
 * 2. B takes over, goes on from that step, and sends m2. The proxy hands it out.
 * 3. m1 arrives. The receiver would see the agent go back in time, so the proxy drops it.
 */
function admitInOrder(proxy: ShardProxy, to: AgentId, term: number): boolean {
  const { heard } = proxy;
  const latest = heard.get(to);
  if (term === latest && to === proxy.lastReceiver) return true;
  if (term < (latest ?? proxy.heardByOthers)) return false;
  proxy.lastReceiver = to;
  proxy.heardByOthers = Math.max(proxy.heardByOthers, setNewest(heard, to, term, knownMax) ?? 0);
  return true;
}

/**
 * Queues a message until an executor confirms that it runs the agent, or drops it if the queue is
 * full. The queue is sorted by sequence number, so returned messages precede newer ones.
 */
function holdMail(proxy: ShardProxy, mail: Mail, ctx: ProxyContext): void {
  if (proxy.held.length === 0) {
    ctx.setTimer("ask", 0);
    proxy.moveAt = ctx.now + failoverMs(proxy, ctx);
    proxy.extraLength = 0;
  }
  if (proxy.held.length >= heldMax) return;
  const isLate = proxy.held.length >= heldMin;
  const length = (isLate ? jsonLength : roughLength)(mail.message);
  const tag = requestTagOf(mail.message);
  const deadline = deadlineIn(tag);
  const isLarge = length >= largeValueLength && deadline !== undefined;
  if (isLate || length > oldLineBytesMax || tag !== undefined) {
    // Refuse a large request once half of the budget is used. That keeps space for short requests,
    // and the caller need not wait for a timeout.
    if (isLarge && proxy.extraLength >= extraLengthMax / 2) return refuseHeld(mail, ctx);
    if (proxy.extraLength + length > extraLengthMax) return;
    proxy.extraLength += length;
  }
  const place = proxy.held.findLastIndex(({ number }) => number < mail.number) + 1;
  proxy.held.splice(place, 0, deadline ? { endsAt: ctx.now + deadline.leftMs, ...mail } : mail);
  assert(proxy.held.length <= heldMax, "the mail that waits at a proxy is bounded");
}

function refuseHeld({ from, message }: Mail, ctx: ProxyContext): void {
  const caller = { number: requestTagOf(message)?.[0] };
  passTo(ctx, from, failureTo(caller, "it is overloaded; try again later", { code: "overloaded" }));
}

/**
 * Asks another executor to take over. A partial partition makes that necessary even if the acting
 * executor is healthy:
 *
 * 1. Executor A runs the agent, and the link between its box and this one breaks.
 * 2. A still reaches a quorum, so the group elects no other leader, and the messages here would
 *    wait for ever.
 * 3. The proxy asks B to lead. If only that link is broken, B's box reaches both.
 */
function askToLead(proxy: ShardProxy, executors: readonly AgentId[], ctx: ProxyContext): void {
  const others = executors.filter((executor) => executor !== proxy.executor);
  const next = others[proxy.moves++ % others.length];
  if (next !== undefined) ctx.sendTo(next, { type: "ovid.lead", door: ctx.self });
  proxy.moveAt = ctx.now + failoverMs(proxy, ctx);
}

const failoverMs = ({ moves }: ShardProxy, { attrs }: ProxyContext): number =>
  scaledMs(failoverMsMin, attrs.electionTimeoutMs) * 2 ** Math.min(moves, 10);

function passToExecutor(
  proxy: ShardProxy,
  executor: AgentId,
  { from, message, number }: Mail,
  ctx: ProxyContext,
): void {
  const { passed, term } = proxy;
  assert(executor === proxy.executor, "mail goes to the executor of the proxy's term");
  assert(proxy.held.length === 0, "no mail overtakes mail that waits");
  if (from === proxy.lastSender) passed.set(from, { number, term });
  else setNewest(passed, proxy.lastSender = from, { number, term }, knownMax);
  passTo(ctx, executor, { type: "ovid.mail", door: ctx.self, from, message, number, term });
}
