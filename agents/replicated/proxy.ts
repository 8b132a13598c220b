// The proxy of an agent that lives on several boxes. There is one on every box of the grid, where it has the agent's
// name. It finds the executor that runs the agent. The mail of each sender goes in, and that for each receiver comes out, in
// order, though the agent may move meanwhile.

import { z } from "zod";
import { assert } from "../../core/error.ts";
import type { AnyMessage, ContextOf } from "../../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { internalsOf, passTo } from "../../core/host/handlers/context.ts";
import type { Json } from "../../core/data/data.ts";
import type { KnownExecutor } from "../../core/grid/proxies.ts";
import { eventProtocol, type Subscribe, subscribeType } from "../../core/messages/events.ts";
import { failureType } from "../../core/messages/failure.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength, oldLineBytesMax, roughLength } from "../../core/data/lengths.ts";
import { groupOf, partType, shardIn } from "../../core/grid/parts.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { scaledIntervalMs, scaledMs } from "../../core/grid/timing.ts";
import { askingShardOf, receiptType, requestTagOf } from "../../core/contract/tags.ts";
import { deadlineIn, withDeadline } from "../../core/messages/deadline.ts";
import { bulkGrace, largeValueLength } from "../../core/messages/bulk.ts";
import { failureTo } from "../../core/host/requests/requests.ts";
import { agentIdAttr } from "../ids.ts";
import { setNewest } from "../maps.ts";
import { proxyProtocol } from "./protocol.ts";
import {
  isInspection,
  type Relay,
  relayField,
  resultType,
} from "../../core/messages/inspection.ts";
import { withTrace } from "./with_trace.ts";

/** How many messages wait until it is known who runs the agent. */
const heldMax = 20_000;

/** How many held messages may have up to 1 MiB. Further or longer ones, and all requests, count towards `extraLengthMax`. */
const heldMin = 1000;
const extraLengthMax = 16 << 20;

/** How long a proxy relies on what it has heard of an executor, and how often it asks while messages wait. */
const askMs = ({ attrs }: ProxyContext): number => scaledIntervalMs(50, attrs.electionTimeoutMs);

/** How long messages wait at first before another executor is asked to run the agent. Doubles each time in a row. */
const patienceMsMin = 300;

/** For how many senders and receivers a proxy remembers which executor they last had to do with. */
const knownMax = 10_000;

/** The attrs of a proxy. */
export const proxyAttrs = z.strictObject({
  /** The executors of each shard; one shard if the agent is not divided. Older boxes know the attr by this name. */
  actors: z.array(z.array(agentIdAttr)),
  /** The field that says which shard a message belongs to. */
  by: z.string().optional(),
  /** While the agent is handed over: the executors of its old place. They get no mail, but may answer or return some. */
  leaving: z.array(agentIdAttr).optional(),
  /** The election timeout of the replicas, if the grid sets one. The proxy scales its waits by it. */
  electionTimeoutMs: z.int().positive().optional(),
});

/** What a proxy knows of one shard. */
interface ShardProxy extends KnownExecutor {
  term: number;
  /** Until when mail goes to that executor without asking. */
  sureUntil: number;
  held: Mail[];
  /** The length of the messages that count towards `extraLengthMax`. */
  extraLength: number;
  /** When to ask another executor to run the agent, if messages still wait then. */
  moveAt: number;
  /** How many executors were asked since one was heard. */
  moves: number;
  /** How much mail has come. */
  count: number;
  /** The latest mail of each sender that was passed on: its number, and the term of the executor. */
  readonly passed: Map<AgentId, { readonly number: number; readonly term: number }>;
  /** The term of the latest message that each receiver has. */
  readonly heard: Map<AgentId, number>;
  /** The same for all that are not in `heard`; at least the latest of theirs. */
  heardByOthers: number;
  /** The newest entries of `passed` and `heard`. Mail comes in runs, and moving an entry to the end is slow. */
  lastSender: AgentId | undefined;
  lastReceiver: AgentId | undefined;
}

/** A message for the agent. */
interface Mail {
  readonly from: AgentId;
  readonly message: AnyMessage;
  readonly number: number;
  /** For a request with a deadline that is held: when its sender gives up. */
  readonly endsAt?: number;
  /** For mail that is held: its `traceparent`. */
  readonly trace?: string;
}

const parts = { attrs: proxyAttrs, protocol: proxyProtocol, timers: ["ask"] } as const;

/** What the host of an agent sends beside the agent's protocol. */
const ofHosts = { [failureType]: z.object({}), [receiptType]: z.object({}), ...eventProtocol };

type Returned = Omit<Mail, "number"> & { readonly number?: number; readonly term?: number };

type Hand = z.infer<typeof proxyProtocol["ovid.hand"]>;

type ProxyContext = ContextOf<typeof parts>;

type ProxyState = readonly ShardProxy[];

/** The proxy that had the same name before the grid changed. */
type Before = { readonly state: ProxyState; readonly attrs: z.infer<typeof proxyAttrs> };

/** The rules of a proxy. A test can break one to check that the error is noticed. */
export type ProxyRules = typeof proxyRules;

/** See {@linkcode ProxyRules}. */
export const proxyRules = {
  /** The shard of a message, by a field of it. All proxies must agree. */
  shardOf: (value: Json | undefined, into: number, _proxy: AgentId) => shardOf(value, into),
  /** The shard of a message that was on its way when the map changed, by its shards on the old and on the new map. */
  shardAfterChange: (_old: number, present: number) => present,
};

/** The proxy for agents of a type. */
export function proxyOf(inner: AgentDefinition, rules: ProxyRules = proxyRules): AgentDefinition {
  const forward = (state: ProxyState, message: AnyMessage, ctx: ProxyContext) => {
    const proxy = state[shardFor(message, ctx, rules)];
    if (proxy !== undefined) admitMail(proxy, message, ctx);
  };
  // A failure has no key, and only the shard that asked has the question.
  const toAll = (state: ProxyState, failure: AnyMessage, ctx: ProxyContext) =>
    askingShardOf(failure) === undefined
      ? state.forEach((proxy) => admitMail(proxy, failure, ctx))
      : forward(state, failure, ctx);
  const taken = Object.keys(inner.on);
  return defineAgent({
    ...parts,
    type: partType(inner.type, "proxy"),
    doc: `Takes mail for a ${inner.type} that lives on several boxes.`,
    protocol: { ...inner.protocol, ...proxyProtocol, ...ofHosts },
    ...inner.fromClients && { fromClients: inner.fromClients },
    ...inner.asks && { "~failed": toAll },
    "~forHost": (state: ProxyState, message: AnyMessage, ctx: ProxyContext) =>
      isInspection(message.type)
        ? passInspection(state, message, ctx)
        : passSubscription(state, message as Subscribe, ctx),
    "~inherit": (state: ProxyState, ctx: ProxyContext, before: Before) =>
      inherit(state, before, ctx, rules),
    "~leave": relayHeld,
    init: ({ actors: executors }: z.infer<typeof proxyAttrs>): ProxyState =>
      executors.map(newProxy),
    on: {
      ...Object.fromEntries(taken.map((type) => [type, forward])),
      "ovid.acting": onActing,
      "ovid.busy": onBusy,
      "ovid.back": (state: ProxyState, mail: Returned, ctx: ProxyContext) =>
        onReturned(state, mail, ctx, rules),
      "ovid.hand": onHanded,
    },
    onTimer: { ask: askWhoActs },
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

/** The grid has changed. The proxy goes on where it was if it leads to the same groups; otherwise only its mail stays. */
function inherit(state: ProxyState, before: Before, ctx: ProxyContext, rules: ProxyRules): void {
  const { actors: executors } = ctx.attrs;
  const [was, now] = [before.attrs.actors, executors].map(([[first = ""] = []]) => groupOf(first));
  if (was === now) {
    for (const [shard, proxy] of state.entries()) {
      Object.assign(proxy, before.state[shard]);
      if (!executors[shard]?.some((executor) => executor === proxy.executor)) {
        proxy.executor = undefined;
      }
    }
    return ctx.setTimer("ask", 0);
  }
  // What the old executors return then comes before newer mail.
  for (const proxy of state) proxy.count = Math.max(...before.state.map(({ count }) => count));
  for (const [old, { held }] of before.state.entries()) {
    for (const mail of held) readmit(state, mail, old, ctx, rules);
  }
}

/** Holds mail that was meant for a shard of the agent's old place, and has had no effect there. */
function readmit(
  state: ProxyState,
  mail: Mail,
  old: number,
  ctx: ProxyContext,
  rules: ProxyRules,
): void {
  const { message } = mail;
  // Its keys were picked by the old shards. Its sender repeats it.
  if (message.type === subscribeType || isInspection(message.type)) return;
  const isForAll = message.type === failureType && askingShardOf(message) === undefined;
  const shard = rules.shardAfterChange(old, shardFor(message, ctx, rules));
  for (const proxy of isForAll ? state : [state[shard]]) {
    if (proxy !== undefined && !isOvertaken(proxy, mail, 0)) holdMail(proxy, mail, ctx);
  }
}

/** The agent lives on a single box from now on. Clients of other boxes are told where, and ask there again. */
function relayHeld(state: ProxyState, ctx: ProxyContext): void {
  for (const { from, message, trace } of state.flatMap(({ held }) => held)) {
    internalsOf(ctx).tracing.enter(trace);
    internalsOf(ctx).relay(from, nameOf(ctx), message);
  }
}

/** The agent that a proxy stands for. */
const nameOf = ({ self }: ProxyContext) => self.slice(0, self.lastIndexOf("/at/")) as AgentId;

/** A subscriber learns from its first answer how many shards there are. Until then it speaks to all of them. */
function passSubscription(state: ProxyState, wish: Subscribe, ctx: ProxyContext): void {
  const shards = state.length;
  for (const [shard, proxy] of state.entries()) {
    if (wish.shards === shards && wish.shard !== shard) continue;
    admitMail(proxy, { ...wish, shard, shards }, ctx);
  }
}

/** A question about one entity goes to its shard, and any other to the first. */
function passInspection(
  state: ProxyState,
  { [relayField]: _, ...question }: AnyMessage,
  ctx: ProxyContext,
): void {
  const { type, key } = question;
  const isForOne = (type === "ovid.entity" || type === "ovid.work") && key !== undefined;
  const relay: Relay = { shard: 0, shards: state.length };
  const proxy = state[isForOne ? shardOf(key, state.length) : 0];
  if (proxy !== undefined) {
    admitMail(proxy, { ...question, ...!isForOne && { [relayField]: relay } }, ctx);
  }
}

/** A shard has done its part. If the shards have changed meanwhile, the caller's next copy begins anew. */
function relayInspection(
  state: ProxyState,
  caller: AgentId,
  question: AnyMessage,
  ctx: ProxyContext,
): void {
  const { shard, shards } = question[relayField] as Relay;
  const proxy = state[shard];
  if (proxy !== undefined && shards === state.length) admitMail(proxy, question, ctx, caller);
}

function onActing(state: ProxyState, { term }: { term: number }, ctx: ProxyContext): void {
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined) learnExecutor(proxy, term, ctx);
}

function onBusy(state: ProxyState, { term }: { term: number }, ctx: ProxyContext): void {
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined && term >= proxy.term) proxy.moveAt = ctx.now + patienceMs(proxy, ctx);
}

/** Nothing is passed on twice unless it certainly had no effect, since the agent may not expect duplicates. */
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

function onHanded(state: ProxyState, hand: Hand, ctx: ProxyContext): void {
  const { term, more = [] } = hand;
  const proxy = proxyTo(state, ctx);
  if (proxy !== undefined) learnExecutor(proxy, term, ctx);
  else if (!ctx.attrs.leaving?.includes(ctx.from)) return;
  for (const { to, message } of [hand, ...more]) {
    const relayed = message.type === resultType ? message[relayField] : undefined;
    if (relayed === undefined) {
      // The old place comes before the first term of the new one.
      if (proxy ? isInOrder(proxy, to, term) : state.every((each) => isInOrder(each, to, 0))) {
        passTo(ctx, to, message);
      }
    } else if (proxy !== undefined) relayInspection(state, to, relayed as AnyMessage, ctx);
  }
}

/** Asks the executors of each shard for which mail waits. */
function askWhoActs(state: ProxyState, ctx: ProxyContext): void {
  for (const [shard, proxy] of state.entries()) {
    if (proxy.held.length === 0) continue;
    ctx.setTimer("ask", askMs(ctx));
    const executors = ctx.attrs.actors[shard] ?? [];
    for (const executor of executors) {
      ctx.sendTo(executor, { type: "ovid.who", door: ctx.self, term: proxy.term });
    }
    const awaited = proxy.executor === undefined ? executors : [proxy.executor];
    const isBusy = awaited.every((each) => internalsOf(ctx).budget?.backpressure.isBusy?.(each));
    if (ctx.now >= proxy.moveAt + (isBusy ? bulkGrace.silenceMs : 0)) {
      askToLead(proxy, executors, ctx);
    }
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

/** The part of the proxy for the shard that the sender is an executor of. */
function proxyTo(
  state: ProxyState,
  { attrs: { actors: executors }, from }: ProxyContext,
): ShardProxy | undefined {
  return state[executors.findIndex((shard) => shard.includes(from))];
}

/** Passes mail on to the sender from now on, unless the proxy knows a later executor. */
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
 * Whether a later executor already has later mail of the sender:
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
 * Whether a receiver may still have a message of this term. What an executor sends follows from committed records, so it
 * stays true when another executor runs the agent; but the receiver must not have heard from that one yet:
 *
 * 1. Executor A commits a step and sends m1, which is slow.
 * 2. B takes over, goes on from that step, and sends m2. The proxy hands it out.
 * 3. m1 arrives. The receiver would see the agent go back in time, so the proxy drops it.
 */
function isInOrder(proxy: ShardProxy, to: AgentId, term: number): boolean {
  const { heard } = proxy;
  const latest = heard.get(to);
  if (term === latest && to === proxy.lastReceiver) return true;
  if (term < (latest ?? proxy.heardByOthers)) return false;
  proxy.lastReceiver = to;
  proxy.heardByOthers = Math.max(proxy.heardByOthers, setNewest(heard, to, term, knownMax) ?? 0);
  return true;
}

/** Keeps a message until an executor says that it runs the agent. What an executor returns came before newer mail. */
function holdMail(proxy: ShardProxy, mail: Mail, ctx: ProxyContext): void {
  if (proxy.held.length === 0) {
    ctx.setTimer("ask", 0);
    proxy.moveAt = ctx.now + patienceMs(proxy, ctx);
    proxy.extraLength = 0;
  }
  if (proxy.held.length >= heldMax) return;
  const isLate = proxy.held.length >= heldMin;
  const length = (isLate ? jsonLength : roughLength)(mail.message);
  const isLarge = length >= largeValueLength &&
    deadlineIn(requestTagOf(mail.message)) !== undefined;
  if (isLate || length > oldLineBytesMax || requestTagOf(mail.message) !== undefined) {
    // A large value leaves room for short requests, and its caller need not wait for a timeout.
    if (isLarge && proxy.extraLength >= extraLengthMax / 2) return refuseHeld(mail, ctx);
    proxy.extraLength += length;
    if (proxy.extraLength > extraLengthMax) return;
  }
  const place = proxy.held.findLastIndex(({ number }) => number < mail.number) + 1;
  const deadline = deadlineIn(requestTagOf(mail.message));
  proxy.held.splice(place, 0, deadline ? { endsAt: ctx.now + deadline.leftMs, ...mail } : mail);
  assert(proxy.held.length <= heldMax, "the mail that waits at a proxy is bounded");
}

function refuseHeld({ from, message }: Mail, ctx: ProxyContext): void {
  const caller = { number: requestTagOf(message)?.[0] };
  passTo(ctx, from, failureTo(caller, "it is overloaded; try again later", { code: "overloaded" }));
}

/**
 * Asks another executor to run the agent, though the current one may be well:
 *
 * 1. Executor A runs the agent, and the link between its box and this one breaks.
 * 2. A still reaches a majority, so the group elects no other leader, and the mail here would wait for ever.
 * 3. The proxy asks B to lead. If only that link is broken, B's box reaches both.
 */
function askToLead(proxy: ShardProxy, executors: readonly AgentId[], ctx: ProxyContext): void {
  const others = executors.filter((executor) => executor !== proxy.executor);
  const next = others[proxy.moves++ % others.length];
  if (next !== undefined) ctx.sendTo(next, { type: "ovid.lead", door: ctx.self });
  proxy.moveAt = ctx.now + patienceMs(proxy, ctx);
}

const patienceMs = ({ moves }: ShardProxy, { attrs }: ProxyContext): number =>
  scaledMs(patienceMsMin, attrs.electionTimeoutMs) * 2 ** Math.min(moves, 10);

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
