// What a host does about `unknownFields` beside reading messages: it drops such fields from what an agent sends, or notes
// the first one that passes between a client and a service without the option.

import type { AnyMessage } from "../contract/agent.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import { dropFromMessage, ownFields, ownFieldsWithId } from "../schema/fields/message.ts";
import { firstDropped } from "../schema/fields/unknown.ts";
import { gatewayType } from "../grid/gateway.ts";
import type { AgentId } from "../id.ts";
import { issuePath } from "../schema/schema.ts";
import type { Step } from "./step.ts";

/** The note of the first unknown field, with the `type` of its message and its path as `field`. */
export const unknownFieldEvent = "field.unknown";

/** A client chooses the name of such a field. */
const pathLengthMax = 200;

/** A message as it leaves an agent of this definition. */
export function outgoing(
  { unknownFields, protocol }: AgentDefinition,
  message: AnyMessage,
  spared?: readonly string[],
): AnyMessage {
  if (unknownFields !== "drop" || !Object.hasOwn(protocol, message.type)) return message;
  return dropFromMessage(protocol[message.type], message, spared);
}

/** Like `outgoing`, for plain mail, in which a number `id` may pair a question with its answer. */
export function outgoingMail(definition: AgentDefinition, message: AnyMessage): AnyMessage {
  if (definition.unknownFields !== "drop") return message;
  return outgoing(
    definition,
    message,
    typeof message.id === "number" ? ownFieldsWithId : ownFields,
  );
}

/** Whether a definition serves requests or queries, and does not say what becomes of unknown fields. */
export function warnsOfUnknownFields(
  { unknownFields, requests, queries }: AgentDefinition,
): boolean {
  return unknownFields === undefined && (requests !== undefined || queries !== undefined);
}

/** Notes an unknown field in a message from or to `peer`, if that is a client or a gateway, and none was noted before. */
export function noteUnknownField(
  step: Step,
  peer: AgentId,
  message: AnyMessage,
  spared: readonly string[] = ownFields,
): void {
  const { instance } = step;
  if (!instance.seeksUnknownField) return;
  if (!step.isClient(peer) && step.declaredBy(peer)?.type !== gatewayType) return;
  const { type } = message;
  const known = dropFromMessage(instance.definition.protocol[type], message, spared);
  if (known === message) return;
  instance.seeksUnknownField = false;
  const field = issuePath({ message: "", path: firstDropped(message, known) });
  step.note(unknownFieldEvent, { type, field: field.slice(0, pathLengthMax) });
}
