// What a gateway does about an agent that cannot keep up. The agent's side is in core/host/scheduling/caller_queues.ts.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { retryAfter } from "../../core/contract/http_rules.ts";
import { optionsOf, requestTagOf } from "../../core/contract/tags.ts";
import { internalsOf } from "../../core/host/handlers/context.ts";
import { type QueuedRange, withDeadline } from "../../core/messages/deadline.ts";
import { errorAnswer, type GatewayAnswer } from "../http/answer.ts";
import type { Call, Gateway, GatewayContext } from "./state.ts";

/** For how long a call counts as queued after its agent has said so. */
const queuedMs = 500;

/** The next copy of a call. Where handlers take no time, as in most simulations, it needs no deadline. */
export function copyOf({ message, endsAt }: Call, ctx: GatewayContext): AnyMessage {
  if (internalsOf(ctx).budget === undefined) return message;
  const { queueMs } = ctx.attrs;
  const leftMs = endsAt - ctx.now;
  return withDeadline(message, queueMs === undefined ? { leftMs } : { leftMs, queueMs });
}

/** An agent says that these calls wait for their turn, so they are not repeated. */
export function noteQueued(
  { sessions }: Gateway,
  { from, now }: GatewayContext,
  [first, last]: QueuedRange,
): void {
  const session = sessions.get(from);
  if (session === undefined) return;
  for (const call of session.open.values()) {
    if (call.number < first || call.number > last) continue;
    call.repeatAt = Math.max(call.repeatAt, now + queuedMs);
  }
}

/** The answer to a call of which no copy has run. With an idempotency key, an earlier call may have. */
export function overloadedAnswer({ agent, type, kind, message }: Call): GatewayAnswer {
  const certain = kind === "query" || optionsOf(requestTagOf(message))?.key === undefined;
  const error = `${agent} is overloaded, and had no time for ${type}; try again later`;
  return { ...errorAnswer(503, error, certain, { code: "overloaded" }), headers: retryAfter };
}
