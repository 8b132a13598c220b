// Queues mail on a link. A large value is queued only once, and the box learns if it is refused.

import { answerField, requestField } from "../../core/contract/tags.ts";
import { largeValueLength } from "../../core/messages/bulk.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import { payloadOf } from "../wire.ts";
import type { MeshEvents } from "./mesh_options.ts";
import type { LinkSession } from "./session.ts";

/** Queues `line`, which carries `mail`. Returns the reason if it was refused. */
export function sendMail(
  { link, box }: LinkSession,
  events: MeshEvents,
  mail: Envelope,
  line: string,
  isUrgent = false,
): string | undefined {
  if (line.length < largeValueLength) return link.send(line, isUrgent);
  // A caller may retry while a large request or answer is still queued. Do not queue it twice.
  const payload = payloadOf(mail.message);
  const isRepeatable = !isUrgent && (payload[answerField] ?? payload[requestField]) !== undefined;
  const refusal = isRepeatable ? link.sendOnce(line) : link.send(line, isUrgent);
  if (refusal === "the queue is full") events.noRoom?.(mail);
  if (refusal !== "the line is too long") return refusal;
  const why = link.describeExcess(line, box === undefined ? "the client" : `box ${box}`);
  events.tooLong?.(mail, why);
  return `the message is ${why}`;
}
