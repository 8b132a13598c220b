// `GET /health`, for load balancers: succeeds if any exposed agent or shard answers. If all had to
// answer, one agent that is down would take every gateway out of service.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { nextTag } from "../../core/messages/retry.ts";
import { requestField } from "../../core/contract/tags.ts";
import { errorAnswer, type GatewayAnswer, respond } from "../http/answer.ts";
import { healthy, probeMs, refuseProbe } from "../http/probe.ts";
import { sessionWith } from "./calls.ts";
import { keyOfEachShard, shardingOf } from "./shards.ts";
import type { Gateway, GatewayContext } from "./state.ts";

const asksMax = 3;
const askMs = probeMs / asksMax;

/**
 * Starts a health probe. Returns its refusal, or undefined if the answer is sent later. Concurrent
 * probes share their questions to the agents.
 */
export function openProbe(
  state: Gateway,
  ctx: GatewayContext,
  request: HttpRequest,
): GatewayAnswer | undefined {
  const refusal = refuseProbe(request, state.isStopping, ctx.system.disk);
  if (refusal !== undefined) return refusal;
  state.health.probes.set(request.id, request.headers["origin"]);
  if (state.health.asks === 0) askAgents(state, ctx);
}

/**
 * Sends each exposed agent an inspection as a ping. Its host always answers, if only with a
 * refusal. No handler runs, and nothing is stored.
 */
export function askAgents(state: Gateway, ctx: GatewayContext): void {
  if (state.health.asks++ === asksMax) {
    return endProbes(state, ctx, errorAnswer(503, "No exposed agent answers", true));
  }
  for (const agent of ctx.attrs.expose) {
    // One shard is enough unless it is down, so only a repetition goes to all.
    const sharding = state.health.asks > 1 ? shardingOf(agent, ctx) : undefined;
    for (const key of keyOfEachShard(sharding?.into ?? 1)) {
      const tag = nextTag(sessionWith(state, agent), ctx.wallNow, { session: state.life });
      ctx.system.sendUnchecked(agent, { type: "ovid.entity", key, [requestField]: tag });
    }
  }
  ctx.setTimer("health", askMs);
}

/** Answers the waiting probes as healthy, if the current message is from an exposed agent. */
export function noteAnswer(state: Gateway, ctx: GatewayContext): void {
  if (state.health.asks > 0 && ctx.attrs.expose.includes(ctx.from)) {
    endProbes(state, ctx, healthy(ctx.system.disk));
  }
}

export function endProbes({ health }: Gateway, ctx: GatewayContext, answer: GatewayAnswer): void {
  for (const [exchange, origin] of health.probes) respond(ctx, exchange, answer, origin);
  health.probes.clear();
  health.asks = 0;
  ctx.clearTimer("health");
}
