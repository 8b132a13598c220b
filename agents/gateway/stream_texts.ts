// What streams.ts and change_streams.ts share: their frames, and the answers that turn a reader away.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { retryAfter } from "../../core/contract/http_rules.ts";
import type { AgentId } from "../../core/id.ts";
import { errorAnswer, type GatewayAnswer } from "../http/answer.ts";

/** The first event of a stream without a gap. Some readers drop an id that comes without data. */
export const started = { type: "ovid.started" } as const;

/** How many streams one step writes to. */
export const writesMax = 250;

/**
 * Frames an event. JSON has no raw line breaks, so a user's text cannot end the line or inject a
 * field.
 */
export const frameOf = (event: AnyMessage): string => `data: ${JSON.stringify(event)}\n\n`;

export function lateAnswer(agent: AgentId): GatewayAnswer {
  const why = "it is down or cut off";
  const error = `${agent} has not answered the subscription in time: ${why}`;
  return errorAnswer(503, error, true, { code: "timeout" });
}

export function crowdedAnswer(agent: AgentId): GatewayAnswer {
  const error = `Too many requests wait for ${agent}; try again later`;
  return { ...errorAnswer(503, error, true, { code: "overloaded" }), headers: retryAfter };
}
