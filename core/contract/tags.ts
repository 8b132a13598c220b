// The identity of a request, and the address of its answer. They travel beside the fields of a message, under names
// that no protocol has, so that links, proxies and sandboxes carry them unchanged. No schema and no handler of a request
// sees them.

import type { AnyMessage } from "./agent.ts";
import { fieldsOf } from "../data/record.ts";

/** The field with a {@linkcode RequestTag}. */
export const requestField = "ovid.request";

/** The field of an answer or a failure with the number of its request. */
export const answerField = "ovid.answer";

/** The field of an answer or a failure with the shard that has asked, if the asker has shards. */
export const shardField = "ovid.shard";

/**
 * The field of a workflow's answer with the name of the error that has failed the run, unless the code has failed on
 * purpose. A gateway keeps the text of such an error from its callers.
 */
export const thrownField = "ovid.thrown";

/**
 * The type of the message which tells a client that its request or query has arrived, and will be answered later. Without
 * it, the client could not tell a slow answer from a box that is cut off.
 */
export const receiptType = "ovid.receipt";

/** How many characters an idempotency key may have. */
export const idempotencyKeyLengthMax = 256;

/** What is wrong with an idempotency key; undefined if nothing is. */
export function validateIdempotencyKey(key: unknown): string | undefined {
  if (typeof key === "string" && key !== "" && key.length <= idempotencyKeyLengthMax) return;
  const found = typeof key === "string" ? `${key.length} characters` : `type ${typeof key}`;
  return `Cannot use an idempotency key of ${found}, expected 1 to ${idempotencyKeyLengthMax} characters`;
}

/**
 * The identity of a request, as in section 6.3 of Ongaro's dissertation (2014).
 *
 * - `number` grows with each request of a session, and is the same in all copies of one.
 * - `at` is the sender's time of day when it first sent the request.
 * - `acked` says that the sender has finished with all requests up to this number.
 */
export type RequestTag =
  | readonly [number: number, at: number, acked: number]
  | readonly [number: number, at: number, acked: number, more: TagOptions];

/** The options of a tag, if it has any. */
export function optionsOf(tag: RequestTag | undefined): TagOptions | undefined {
  return tag?.length === 4 ? tag[3] : undefined;
}

/** The optional fields of a request's tag. */
export type TagOptions = {
  /** The caller's own idempotency key, which counts in place of the session. */
  readonly key?: string;
  /**
   * Tells apart the sessions of one sender: an agent has a new one at each start. For a durable question it counts in
   * place of the shard, and is set once the number of shards has changed.
   */
  readonly session?: string;
  /** The sender's shard. */
  readonly shard?: number;
  /** Set for a durable question, whose session never ends. */
  readonly durable?: true;
  /** The identity of a durable question. Unlike its number, it is the same after a restore. */
  readonly identity?: string;
  /** Set if the message has an `id` only in case its receiver declares no such request. */
  readonly addedId?: true;
  /** For a durable question that keeps its order: a digest of the key of the entity that asks. */
  readonly asker?: string;
  /** Set if that entity may have given up an earlier question, whose late copy must be refused. */
  readonly isFence?: true;
};

export const isCount = (value: unknown): boolean =>
  Number.isSafeInteger(value) && Number(value) >= 0;

const isName = (value: unknown) =>
  value === undefined || (typeof value === "string" && value.length <= idempotencyKeyLengthMax);

/** Whether a value from outside is a {@linkcode RequestTag}. */
export function isRequestTag(value: unknown): value is RequestTag {
  if (!Array.isArray(value) || !isCount(value[0]) || !isCount(value[1])) return false;
  if (!isCount(value[2]) || value[2] >= value[0]) return false;
  if (value[3] === undefined) return true;
  const { key, session, identity, asker, shard = 0 } = fieldsOf(value[3]);
  return value[3] !== null && isName(key) && isName(session) && isName(identity) &&
    isName(asker) && isCount(shard);
}

/** The tag of a message; undefined if it has none that is valid. */
export function requestTagOf(message: AnyMessage): RequestTag | undefined {
  const tag = message[requestField];
  return isRequestTag(tag) ? tag : undefined;
}

/** What the copies of one request have in common. Undefined for other mail, and for a copy that carries a report. */
export function requestIdentity(sender: string, message: AnyMessage): string | undefined {
  const tag = requestTagOf(message);
  if (tag === undefined || fieldsOf(tag.at(-1)).report !== undefined) return undefined;
  const [number, at] = tag;
  const { shard, session } = optionsOf(tag) ?? {};
  return JSON.stringify([sender, shard, session, number, at]);
}

/** A message as its schema and its handler see it. */
export function withoutTags(message: AnyMessage): AnyMessage {
  if (message[thrownField] !== undefined) {
    return withoutTags(without(message, thrownField, thrownField));
  }
  if (message[answerField] !== undefined) return without(message, answerField, shardField);
  const tag = message[requestField];
  if (tag === undefined) return message;
  const hasAddedId = Array.isArray(tag) && fieldsOf(tag[3]).addedId === true;
  return without(message, requestField, hasAddedId ? "id" : requestField);
}

/** The fields of a message, without its type and its tags. */
export function withoutType(message: AnyMessage): Omit<AnyMessage, "type"> {
  return without(withoutTags(message), "type", "type");
}

/** A loop is several times as fast as a rest pattern, but cannot copy a field named `__proto__`. */
function without(message: AnyMessage, first: string, second: string): AnyMessage {
  const body: Record<string, unknown> = {};
  for (const field in message) {
    if (field === "__proto__") {
      const { [first]: _first, [second]: _second, ...rest } = message;
      return rest as AnyMessage;
    }
    if (field !== first && field !== second) body[field] = message[field];
  }
  return body as AnyMessage;
}

/** A copy of an answer or a failure, with the address of its request. */
export function withAnswerTag(
  message: AnyMessage,
  number: number,
  shard: number | undefined,
): AnyMessage {
  const tagged = { ...message, [answerField]: number };
  return shard === undefined ? tagged : { ...tagged, [shardField]: shard };
}

/** The number of the question that a message answers; undefined if it names none. */
export function answeredNumberOf(message: AnyMessage): number | undefined {
  const number = message[answerField] ?? message.id;
  return typeof number === "number" ? number : undefined;
}

/** The shard that an answer is for; undefined for a message that its key must place. */
export function askingShardOf(message: AnyMessage): number | undefined {
  const shard = message[shardField];
  return typeof shard === "number" && message[answerField] !== undefined ? shard : undefined;
}
