// The events of activities. Every driver checks and marks them by these rules, so a bad one throws where it is emitted.

import {
  type ActivityDeclarations,
  type ActivityStart,
  type Emitted,
  NonRetryableError,
} from "../contract/activity.ts";
import type { AnyMessage, Protocol } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import { measureEvent } from "../data/lengths.ts";
import { fieldsOf, ownValue } from "../data/record.ts";
import { messageOf } from "../error.ts";
import { describeMismatch } from "../schema/schema.ts";
import { bodyFor } from "../schema/fields/message.ts";

/** The agent whose protocol an event must be in. */
export interface Emitter {
  /** The name of its type. */
  readonly type: string;
  /** The schemas of its messages. */
  readonly protocol: Protocol;
  /** The type of the answer to each of its requests. */
  readonly requests?: Readonly<Record<string, string>> | undefined;
  /** The schemas of its activities. */
  readonly activities?: ActivityDeclarations;
}

/**
 * A copy of an event, and its length. Without an agent, any type is accepted.
 *
 * @throws {NonRetryableError} if the protocol does not have it, or no link could carry it.
 */
export function readEmitted(
  agent: Emitter | undefined,
  key: string | undefined,
  given: unknown,
): { readonly event: AnyMessage; readonly length: number } {
  const { type } = fieldsOf(given);
  if (typeof type !== "string") {
    const found = given === undefined ? given : "a value without a type";
    throw new NonRetryableError(`Cannot emit ${found}, expected a message such as { type: "..." }`);
  }
  let problem: string | undefined;
  try {
    const event = copyJson(given) as AnyMessage;
    const size = measureEvent([{ key, event }]);
    problem = "problem" in size ? size.problem : agent && validateEvent(agent, event);
    if (problem === undefined && "length" in size) return { event, length: size.length };
  } catch (error) {
    problem = messageOf(error);
  }
  throw new NonRetryableError(`Cannot emit ${JSON.stringify(type)}: ${problem}`);
}

function validateEvent({ type, protocol }: Emitter, event: AnyMessage): string | undefined {
  const schema = ownValue(protocol, event.type);
  if (!schema) return `the protocol of ${type} has ${Object.keys(protocol).join(", ")}`;
  const problem = describeMismatch(schema, bodyFor(schema, event));
  return problem && `the protocol of ${type} refuses it: ${problem}`;
}

/**
 * An event as subscribers get it.
 *
 * @param begunAt Tells apart the lives of a box with a fixed seed, which draw the same `run`.
 */
export function markEmitted(
  event: AnyMessage,
  { name, id, run, attempt }: ActivityStart,
  { begunAt, index }: { readonly begunAt: number; readonly index: number },
): AnyMessage & Emitted {
  const own = `${Math.floor(begunAt).toString(36)}-${run.toString(36)}`;
  return { ...event, "ovid.attempt": { activity: name, run: id, id: own, number: attempt, index } };
}
