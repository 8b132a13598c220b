// What a proxy does for one shard: it finds the acting executor, queues messages until it has found
// one, and keeps the messages of each sender and receiver in order across a failover.

import { assert } from "../../../core/error.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { KnownExecutor } from "../../../core/grid/proxies.ts";
import type { AgentId } from "../../../core/id.ts";
import { jsonLength, roughLength, shortLineBytesMax } from "../../../core/data/lengths.ts";
import { scaledIntervalMs, scaledMs } from "../../../core/grid/timing.ts";
import { requestTagOf } from "../../../core/contract/tags.ts";
import { deadlineIn, withDeadline } from "../../../core/messages/deadline.ts";
import { largeValueLength } from "../../../core/messages/bulk.ts";
import { failureTo } from "../../../core/host/requests/requests.ts";
import { setNewest } from "../../maps.ts";
import { withTrace } from "../with_trace.ts";
import type { ProxyContext } from "./attrs.ts";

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

/** What a proxy knows of one shard. */
export interface ShardProxy extends KnownExecutor {
  term: number;
  /**
   * Until this time, messages go straight to `executor`. Later ones are queued until an executor
   * confirms that it runs the agent.
   */
  sureUntil: number;
  /** The messages that wait for an acting executor, sorted by sequence number. */
  held: ProxiedMail[];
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
export interface ProxiedMail {
  readonly from: AgentId;
  readonly message: AnyMessage;
  readonly number: number;
  /** When the sender times out. Set only for a queued request that has a deadline. */
  readonly endsAt?: number;
  /** The message's trace context (`traceparent`), saved while the message is queued. */
  readonly trace?: string;
}

export function newProxy(): ShardProxy {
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

export function admitMail(
  proxy: ShardProxy,
  message: AnyMessage,
  ctx: ProxyContext,
  from = ctx.from,
): void {
  const mail = { from, message, number: ++proxy.count };
  const { executor, sureUntil, held } = proxy;
  // When a box ends, its clients repeat their requests through the other boxes at once. Passed on
  // to the closed link, those would be lost again, and wait for a timeout.
  const isSure = executor !== undefined && ctx.now < sureUntil && held.length === 0 &&
    !ctx.system.peers.isClosed(executor);
  if (isSure) passToExecutor(proxy, executor, mail, ctx);
  else holdMail(proxy, withTrace(mail, ctx), ctx);
}

/**
 * Records the current message's sender as the acting executor, and flushes the queue to it. Does
 * nothing if the proxy knows a later term.
 */
export function learnExecutor(proxy: ShardProxy, term: number, ctx: ProxyContext): void {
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
    const previous = ctx.system.tracing.enter(mail.trace);
    passToExecutor(proxy, ctx.from, { ...mail, message }, ctx);
    ctx.system.tracing.enter(previous);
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
export function isOvertaken(
  { passed }: ShardProxy,
  { from, number }: ProxiedMail,
  term: number,
): boolean {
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
export function admitInOrder(proxy: ShardProxy, to: AgentId, term: number): boolean {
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
export function holdMail(proxy: ShardProxy, mail: ProxiedMail, ctx: ProxyContext): void {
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
  if (isLate || length > shortLineBytesMax || tag !== undefined) {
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

function refuseHeld({ from, message }: ProxiedMail, ctx: ProxyContext): void {
  const caller = { number: requestTagOf(message)?.[0] };
  ctx.system.passTo(
    from,
    failureTo(caller, "it is overloaded; try again later", { code: "overloaded" }),
  );
}

/** Asks who runs the agent. After the failover timeout, asks another executor to take over. */
export function pollExecutors(
  proxy: ShardProxy,
  executors: readonly AgentId[],
  ctx: ProxyContext,
): void {
  ctx.setTimer("ask", askMs(ctx));
  for (const executor of executors) {
    ctx.sendTo(executor, { type: "ovid.who", door: ctx.self, term: proxy.term });
  }
  const awaited = proxy.executor === undefined ? executors : [proxy.executor];
  // The group has its own wait for a box on an open link, and must get the first turn.
  const { peers } = ctx.system;
  const isPatient = ctx.attrs.electionTimeoutMs === undefined &&
    !awaited.some((each) => peers.isClosed(each));
  const extraMs = isPatient ? peers.openLinkMs : 0;
  if (ctx.now >= proxy.moveAt + extraMs) askToLead(proxy, executors, ctx);
}

/**
 * Asks another executor to take over. A partial partition makes that necessary even if the acting
 * executor is healthy:
 *
 * 1. Executor A runs the agent, and the link between its box and this one breaks.
 * 2. A still reaches a quorum, so the group elects no other leader, and the messages here would
 *    wait for ever.
 * 3. The proxy asks B to lead. If only that link is broken, B's box reaches both.
 *
 * The executor that the proxy has heard from last gets its turn after the others. It may be B, if A
 * has taken over since the link broke.
 */
function askToLead(proxy: ShardProxy, executors: readonly AgentId[], ctx: ProxyContext): void {
  const others = executors.filter((executor) => executor !== proxy.executor);
  const all = [...others, ...executors.filter((executor) => executor === proxy.executor)];
  const next = others.length === 0 ? undefined : all[proxy.moves % all.length];
  proxy.moves++;
  if (next !== undefined) ctx.sendTo(next, { type: "ovid.lead", door: ctx.self });
  proxy.moveAt = ctx.now + failoverMs(proxy, ctx);
}

export const failoverMs = ({ moves }: ShardProxy, { attrs }: ProxyContext): number =>
  scaledMs(failoverMsMin, attrs.electionTimeoutMs) * 2 ** Math.min(moves, 10);

function passToExecutor(
  proxy: ShardProxy,
  executor: AgentId,
  { from, message, number }: ProxiedMail,
  ctx: ProxyContext,
): void {
  const { passed, term } = proxy;
  assert(executor === proxy.executor, "mail goes to the executor of the proxy's term");
  assert(proxy.held.length === 0, "no mail overtakes mail that waits");
  if (from === proxy.lastSender) passed.set(from, { number, term });
  else setNewest(passed, proxy.lastSender = from, { number, term }, knownMax);
  ctx.system.passTo(executor, { type: "ovid.mail", door: ctx.self, from, message, number, term });
}
