// Serves Gobby by HTTP, for programs without Ovid: requests go to a gobby_client, and watches become streams. The
// gateway keeps no state that must outlive it. Sessions belong to the HTTP clients, and end if these do not keep them
// alive.

import { z } from "zod";
import { assert } from "../../../core/error.ts";
import type { ContextOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import type { HttpRequest } from "../../../core/contract/devices.ts";
import { asksForStream } from "../../../core/contract/http_rules.ts";
import {
  answerMs,
  askToRetry,
  beginEvents,
  errorAnswer,
  type GatewayAnswer,
  respond,
  stoppingAnswer,
} from "../../http/answer.ts";
import { guardAnswerOf } from "../../http/guard.ts";
import { listen, loopbackUnlessPublic, portAttrs } from "../../http/port.ts";
import { healthy, isProbe, probeMs, refuseProbe } from "../../http/probe.ts";
import { agentIdAttr } from "../../ids.ts";
import { answerOf, streamBeat, streamBegin, streamEnd, streamEvents, type Wish } from "./answer.ts";
import { httpWaitMsMax, wantedOf, type WantedOperation } from "./routes.ts";
import { waitsMax } from "../client/state.ts";
import type { Gobby, GobbyOperation } from "../machine/operation.ts";
import type { GobbyResult } from "../machine/result.ts";
import { gobbyClientProtocol } from "../protocol.ts";
import { defineSystemAgent, type SystemContext } from "../../../core/host/system_agent.ts";

/**
 * How many requests of each quota may be under way, including those whose HTTP client has gone.
 * The quotas are separate, so that waiters cannot crowd out the requests that end their wait.
 */
export const gatewayAsksMax = {
  "waits for locks": waitsMax,
  "keep-alives and releases": 1024,
  "requests": 256,
} as const;

type Quota = keyof typeof gatewayAsksMax;

const keepingOrReleasing: ReadonlySet<GobbyOperation["kind"]> = new Set(
  ["renewSession", "closeSession", "release", "withdraw", "cancelWait"] as const,
);

/** How long the gateway waits for any answer of its client. */
const timeoutMs = answerMs + httpWaitMsMax + 5000;
/** How often a stream sends a heartbeat. */
const beatMs = 15_000;
// Request numbers start at random, since answers from before a restart may still be in flight.
const askedMax = 2 ** 40;

const unhealthy = errorAnswer(503, "Gobby does not answer", true);

const { ask, answer, cancel, watch, unwatch, watching, events, watchEnded } = gobbyClientProtocol;
const gatewayProtocol = { ask, answer, cancel, watch, unwatch, watching, events, watchEnded };

/** A request to the gobby_client. */
interface Asked extends Wish {
  readonly quota: Quota;
  /** The HTTP exchange that waits for the answer; null if it was closed. */
  exchange: number | null;
  readonly origin: string | undefined;
  /**
   * The operation, if it acquires a lock or opens a session. That is undone if the HTTP client
   * disconnects before the answer.
   */
  readonly taking: Gobby<"acquire" | "openSession"> | undefined;
}

/** The event stream of a watch. The watch has the number of its HTTP exchange. */
interface Stream {
  readonly origin: string | undefined;
  /** Whether the reader is reconnecting after an earlier stream. */
  readonly isBack: boolean;
  /** The revision at which a reconnecting reader resumes; undefined until the stream has begun. */
  next: number | undefined;
}

interface GatewayState {
  asked: number;
  /** The requests in flight, by number. {@linkcode gatewayAsksMax} bounds this map. */
  readonly asks: Map<number, Asked>;
  /**
   * The open event streams, by HTTP exchange. The HTTP device's limit on exchanges bounds this map.
   */
  readonly streams: Map<number, Stream>;
  /** The `Origin` header of each waiting health probe, by HTTP exchange. */
  readonly probes: Map<number, string | undefined>;
  /**
   * The number of the status request that all waiting probes share. Probes need no token, so they
   * must not be able to fill `asks`.
   */
  probing: number | undefined;
  /** Whether the gateway's box is about to stop. */
  isStopping: boolean;
  /**
   * The number of a stopping gateway's last request. The gobby_client answers it once it has
   * withdrawn all waits for locks.
   */
  withdrawing: number | undefined;
}

const parts = {
  attrs: z.strictObject({
    client: agentIdAttr.describe("The gobby_client on the same box that it asks"),
    ...portAttrs,
  }).check(loopbackUnlessPublic),
  protocol: gatewayProtocol,
  timers: ["ask", "beat", "health"],
  devices: ["http"],
  init: (): GatewayState => ({
    asked: 0,
    asks: new Map(),
    streams: new Map(),
    probes: new Map(),
    probing: undefined,
    isStopping: false,
    withdrawing: undefined,
  }),
} as const;

type GatewayContext = SystemContext<ContextOf<typeof parts>>;

export const gobbyGateway = defineSystemAgent({
  ...parts,
  type: "gobby_gateway",
  doc:
    "Serves Gobby by HTTP and JSON to clients that send its token, with event streams for watches.",
  start(state, ctx) {
    state.asked = Math.floor(ctx.random() * askedMax);
    listen(ctx);
  },
  on: {
    answer(state, { id, outcome }, ctx) {
      if (ctx.from !== ctx.attrs.client) return;
      if (id === state.probing) {
        const isHealthy = outcome.kind === "done";
        return endProbes(state, ctx, isHealthy ? healthy(ctx.system.disk) : unhealthy);
      }
      if (id === state.withdrawing) {
        state.withdrawing = undefined;
        return stopIfAnswered(state, ctx);
      }
      const asked = state.asks.get(id);
      if (asked === undefined) return;
      state.asks.delete(id);
      ctx.clearTimer("ask", String(id));
      const { exchange, taking, absent, existing, origin } = asked;
      if (exchange !== null) {
        const lock = taking?.kind === "acquire" ? taking.key : undefined;
        respond(ctx, exchange, answerOf(outcome, { absent, existing, lock }), origin);
        return stopIfAnswered(state, ctx);
      }
      const operation = outcome.kind === "done" ? givingBack(taking, outcome.result) : undefined;
      if (operation === undefined) return;
      // The client retries until it is done, and the gateway ignores the answer.
      ctx.sendTo(ctx.attrs.client, { type: "ask", id: ++state.asked, operation });
    },
    watching(state, { id, from }, ctx) {
      const stream = streamOf(state, ctx, id);
      if (stream === undefined) return;
      if (stream.next === undefined) beginStream(ctx, id, stream, streamBegin(from));
      stream.next = from;
    },
    events(state, { id, next, events }, ctx) {
      const stream = streamOf(state, ctx, id);
      if (stream === undefined) return;
      stream.next = next;
      for (const text of streamEvents(events)) ctx.output("http", { type: "chunk", id, text });
    },
    watchEnded(state, { id, end }, ctx) {
      if (ctx.from !== ctx.attrs.client) return;
      const stream = state.streams.get(id);
      if (stream === undefined) return;
      state.streams.delete(id);
      if (stream.next === undefined && end.why === "limit") {
        const answer = end.limit === "keyLength"
          ? errorAnswer(413, "No key is as long as that", true)
          : errorAnswer(503, `There are too many watches: ${end.limit}`, true);
        if (answer.status === 503 && stream.isBack) return askToRetry(ctx, id, stream.origin);
        return respond(ctx, id, answer, stream.origin);
      }
      beginStream(ctx, id, stream, streamEnd(end));
      ctx.output("http", { type: "end", id });
    },
  },
  onTimer: {
    ask(state, ctx, key) {
      const id = Number(key);
      const asked = state.asks.get(id);
      state.asks.delete(id);
      if (asked === undefined || asked.exchange === null) return;
      const answer = errorAnswer(503, `${ctx.attrs.client} has not answered`, false);
      respond(ctx, asked.exchange, answer, asked.origin);
    },
    health: (state, ctx) => endProbes(state, ctx, unhealthy),
    beat(state, ctx) {
      for (const [id, { next }] of state.streams) {
        if (next !== undefined) ctx.output("http", { type: "chunk", id, text: streamBeat(next) });
      }
      if (state.streams.size > 0) ctx.setTimer("beat", beatMs);
    },
  },
  /**
   * Answers the open requests before the box stops. Cancels all waits for locks, since their
   * sessions may live on through other boxes. New requests are refused, so that they go to other
   * boxes.
   */
  onStop(state, ctx) {
    state.isStopping = true;
    endProbes(state, ctx, stoppingAnswer);
    const { client } = ctx.attrs;
    const waits = [...state.asks].filter(([, { taking }]) => taking?.kind === "acquire");
    for (const [id] of waits) ctx.sendTo(client, { type: "cancel", id });
    if (waits.length > 0) {
      state.withdrawing = ++state.asked;
      ctx.sendTo(client, { type: "ask", id: state.withdrawing, operation: { kind: "status" } });
    }
    stopIfAnswered(state, ctx);
  },
  onDevice: {
    http(state, event, ctx) {
      switch (event.type) {
        case "listening":
          return ctx.note("gobby.gateway", { hostname: event.hostname, port: event.port });
        case "failed":
          return ctx.fail(event.reason);
        case "request":
          return onRequest(state, ctx, event);
        case "closed":
          return onClosed(state, ctx, event.id);
      }
    },
  },
}, { isRelay: true, hasHttpPort: true, needsOwnClock: true });

function onRequest(state: GatewayState, ctx: GatewayContext, request: HttpRequest): void {
  if (isProbe(request)) return openProbe(state, ctx, request);
  const { id, headers: { origin } } = request;
  const answer = guardAnswerOf(request, ctx.attrs);
  if (answer !== undefined) return respond(ctx, id, answer, origin);
  const wanted = wantedOf(request);
  const isBack = Boolean(request.headers["last-event-id"]);
  if (state.isStopping) {
    const retries = wanted.kind === "watch" && (isBack || asksForStream(request.headers));
    return retries ? askToRetry(ctx, id, origin) : respond(ctx, id, stoppingAnswer, origin);
  }
  switch (wanted.kind) {
    case "invalid":
      return respond(ctx, id, wanted.answer, origin);
    case "watch":
      if (state.streams.size === 0) ctx.setTimer("beat", beatMs);
      state.streams.set(id, { origin, isBack, next: undefined });
      return ctx.sendTo(ctx.attrs.client, {
        type: "watch",
        id,
        target: wanted.target,
        from: wanted.from,
      });
    case "ask":
      return askClient(state, ctx, id, origin, wanted);
  }
}

function openProbe(state: GatewayState, ctx: GatewayContext, request: HttpRequest): void {
  const { id: exchange, headers: { origin } } = request;
  const refusal = refuseProbe(request, state.isStopping, ctx.system.disk);
  if (refusal !== undefined) return respond(ctx, exchange, refusal, origin);
  state.probes.set(exchange, origin);
  if (state.probing !== undefined) return;
  const id = state.probing = ++state.asked;
  // The question outlasts the probe, so that the client has time to find another server for the next one.
  ctx.sendTo(ctx.attrs.client, {
    type: "ask",
    id,
    operation: { kind: "status" },
    deadlineMs: 4 * probeMs,
  });
  ctx.setTimer("health", probeMs);
}

function endProbes(state: GatewayState, ctx: GatewayContext, answer: GatewayAnswer): void {
  for (const [exchange, origin] of state.probes) respond(ctx, exchange, answer, origin);
  state.probes.clear();
  state.probing = undefined;
  ctx.clearTimer("health");
}

function askClient(
  state: GatewayState,
  ctx: GatewayContext,
  exchange: number,
  origin: string | undefined,
  { operation, absent, existing, maxAgeMs }: WantedOperation,
): void {
  assert(!state.isStopping, "a gateway that stops begins nothing new");
  const quota = quotaOf(operation);
  if (isFull(state, quota)) {
    const answer = errorAnswer(503, `${gatewayAsksMax[quota]} ${quota} are under way`, true);
    return respond(ctx, exchange, answer, origin);
  }
  const id = ++state.asked;
  const asked = operation.kind === "acquire" ? { ...operation, attempt: id } : operation;
  const isTaking = asked.kind === "acquire" || asked.kind === "openSession";
  const taking = isTaking ? asked : undefined;
  state.asks.set(id, { quota, exchange, origin, taking, absent, existing });
  ctx.setTimer("ask", timeoutMs, String(id));
  const deadlineMs = answerMs + (operation.kind === "acquire" ? operation.waitMs : 0);
  assert(deadlineMs < timeoutMs, "the client gives up before the gateway does");
  ctx.sendTo(ctx.attrs.client, { type: "ask", id, operation: asked, deadlineMs, maxAgeMs });
}

function quotaOf(operation: WantedOperation["operation"]): Quota {
  if (operation.kind === "acquire" && operation.waitMs > 0) return "waits for locks";
  return keepingOrReleasing.has(operation.kind) ? "keep-alives and releases" : "requests";
}

function isFull({ asks }: GatewayState, quota: Quota): boolean {
  const max = gatewayAsksMax[quota];
  if (asks.size < max) return false;
  const count = [...asks.values()].filter((asked) => asked.quota === quota).length;
  assert(count <= max, "requests under way are bounded");
  return count === max;
}

/** Stops the gateway if its box is stopping and no answer is awaited any more. */
function stopIfAnswered(
  { asks, isStopping, withdrawing }: GatewayState,
  ctx: GatewayContext,
): void {
  const isAwaited = withdrawing !== undefined ||
    asks.values().some(({ exchange }) => exchange !== null);
  if (isStopping && !isAwaited) ctx.stop();
}

/** The operation that undoes `taking`: it releases the lock, or closes the session. */
function givingBack(
  taking: Asked["taking"],
  result: DeepReadonly<GobbyResult>,
): GobbyOperation | undefined {
  if (taking?.kind === "acquire") {
    // Withdraws only this attempt, since the session may have held the lock before it.
    const { session, key, attempt } = taking;
    return { kind: "withdraw", session, key, attempt };
  }
  return taking !== undefined && result.kind === "session"
    ? { kind: "closeSession", session: result.session }
    : undefined;
}

/** The stream with this number. If the stream has ended, tells the client to end its watch. */
function streamOf(state: GatewayState, ctx: GatewayContext, id: number): Stream | undefined {
  if (ctx.from !== ctx.attrs.client) return undefined;
  const stream = state.streams.get(id);
  if (stream === undefined) ctx.reply({ type: "unwatch", id });
  return stream;
}

function beginStream(ctx: GatewayContext, id: number, stream: Stream, text: string): void {
  if (stream.next === undefined) beginEvents(ctx, id, stream.origin);
  ctx.output("http", { type: "chunk", id, text });
}

function onClosed(state: GatewayState, ctx: GatewayContext, exchange: number): void {
  state.probes.delete(exchange);
  if (state.streams.delete(exchange)) {
    ctx.sendTo(ctx.attrs.client, { type: "unwatch", id: exchange });
  }
  for (const [id, asked] of state.asks) {
    if (asked.exchange !== exchange) continue;
    asked.exchange = null;
    // The HTTP client has gone: it neither waits for a lock nor reads an answer.
    ctx.sendTo(ctx.attrs.client, { type: "cancel", id });
  }
  stopIfAnswered(state, ctx);
}
