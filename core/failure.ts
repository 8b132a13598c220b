// What a client is told when a handler throws for its message. The message had no effect, and would fail again.

import type { AnyMessage } from "./agent.ts";
import { messageOf } from "./error.ts";
import type { AgentId } from "./id.ts";

/** The type of such a message. */
export const failureType = "ovid.failed";

/** How much of an error's message a client gets. */
const whyLengthMax = 1000;

/** The failure of a message. It has no `id`, so that no client takes it for an answer. */
export function failureOf({ id }: AnyMessage, error: unknown): AnyMessage {
  const why = messageOf(error).slice(0, whyLengthMax);
  return typeof id === "number"
    ? { type: failureType, asked: id, why }
    : { type: failureType, why };
}

/** The sender of an agent's failures. Released programs take whatever comes from the agent itself for its answer. */
export const failureSender = (agent: AgentId): AgentId => `${agent}/failed` as AgentId;
