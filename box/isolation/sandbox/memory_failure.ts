// The answer to a message that has filled a sandbox's memory. The host in the sandbox has died with the step, so the
// box answers in its place, as that host does after a throw.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { answerField, optionsOf, requestTagOf } from "../../../core/contract/tags.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { failureTo } from "../../../core/host/requests/requests.ts";

/** The failure of a message; undefined if its sender is an agent that expects no answer. */
export function memoryFailure(
  message: AnyMessage,
  { why, isOfClient, asks = {} }: {
    readonly asks: AgentDefinition["asks"];
    readonly why: string;
    readonly isOfClient: boolean;
  },
): AnyMessage | undefined {
  const tag = requestTagOf(message);
  const id = typeof message.id === "number" ? message.id : undefined;
  const isAnswer = message[answerField] !== undefined || Object.values(asks).includes(message.type);
  const isAwaited = tag !== undefined || isOfClient || (id !== undefined && !isAnswer);
  if (!isAwaited) return undefined;
  const caller = { number: tag?.[0], shard: optionsOf(tag)?.shard, id };
  return failureTo(caller, `Its sandbox ran out of memory. ${why}`);
}
