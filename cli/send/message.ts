// Reads the message of `ovid send`, and checks it as its agent would.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { show } from "../../core/text/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { readJsonInput, validateWrittenKey } from "../../core/json_input.ts";
import {
  describeIssues,
  describeMismatch,
  issuePath,
  type Schema,
  validate,
} from "../../core/schema/schema.ts";
import { bodyFor } from "../../core/schema/fields/message.ts";
import { fieldsOf, isObject } from "../../core/data/record.ts";
import { printable } from "../../core/text/escape.ts";
import { unknownWord, UsageError } from "../shell/command.ts";
import type { QuestionToSend } from "./exchange.ts";

export function readMessage(text: string, source: string): AnyMessage {
  const advice = `Write JSON such as '{"type":"add","amount":2}'`;
  let message: unknown;
  try {
    message = readJsonInput(text);
  } catch (error) {
    const why = `it is not valid JSON: ${messageOf(error)}`;
    throw new UsageError(printable(`Cannot send ${source}: ${why}. ${advice}`));
  }
  if (typeof fieldsOf(message).type === "string") return message as AnyMessage;
  const hasFields = isObject(message) && !Array.isArray(message);
  const found = hasFields ? "a message without a type" : show(message);
  throw new UsageError(`Cannot send ${found}. ${advice}`);
}

/**
 * Throws if the agent would refuse the message. For a request with an idempotency key it returns
 * the error instead, since the agent may have answered that request under an earlier schema.
 */
export function checkMessage(
  { text, message, key }: Pick<QuestionToSend, "message" | "key"> & { readonly text: string },
  agent: string,
  definition: AgentDefinition,
): UsageError | undefined {
  const refusal = `Cannot send to agent ${agent}: `;
  const { keyedBy, requests = {} } = definition;
  const schema = schemaOf(message.type, definition, refusal);
  const inexact = keyedBy === undefined ? undefined : validateWrittenKey(text, message, keyedBy);
  if (inexact !== undefined) throw new UsageError(refusal + inexact);
  const problem = describeMismatch(schema, bodyFor(schema, message), message.type);
  if (problem === undefined) return undefined;
  const error = new UsageError(refusal + problem);
  if (key !== undefined && Object.hasOwn(requests, message.type)) return error;
  throw error;
}

function schemaOf(
  type: string,
  { on, protocol }: AgentDefinition,
  refusal: string,
): Schema<unknown> {
  const taken = Object.keys(on);
  const schema = taken.includes(type) ? protocol[type] : undefined;
  if (schema !== undefined) return schema;
  const unknown = unknownWord(`message type ${type}`, type, taken);
  throw new UsageError(refusal + (taken.length === 0 ? "it takes no messages" : unknown));
}

/** Throws unless the message is a request that lacks only the key of an entity. */
export function checkKeyless(
  message: AnyMessage,
  agent: string,
  definition: AgentDefinition,
): void {
  const refusal = `Cannot send to agent ${agent} with --where: `;
  const { keyedBy, requests = {}, queries = {} } = definition;
  const { type } = message;
  const schema = schemaOf(type, definition, refusal);
  if (keyedBy === undefined) {
    throw new UsageError(`${refusal}it has no keyedBy, and so no entities`);
  }
  if (Object.hasOwn(queries, type)) {
    throw new UsageError(`${refusal}${type} is a query; use ovid entities --ask`);
  }
  if (!Object.hasOwn(requests, type)) {
    throw new UsageError(
      `${refusal}${type} is not in its requests, so it cannot be repeated safely`,
    );
  }
  if (Object.hasOwn(message, keyedBy)) {
    throw new UsageError(`${refusal}leave out ${keyedBy}, which is filled in for each entity`);
  }
  const verdict = validate(schema, bodyFor(schema, message));
  // An issue without a path, as that of a union, may be about the missing key.
  const issues = verdict.ok
    ? []
    : verdict.issues.filter((issue) => issue.path?.length && issuePath(issue) !== keyedBy);
  if (issues.length > 0) throw new UsageError(refusal + describeIssues(issues));
}

/**
 * Adds an entity's key to a message. Lists return keys as strings, but the schema may want a
 * number.
 */
export function addressedTo(
  key: string,
  message: AnyMessage,
  { keyedBy = "", protocol }: AgentDefinition,
): AnyMessage {
  const schema = protocol[message.type];
  const withString = { ...message, [keyedBy]: key };
  if (schema === undefined || String(Number(key)) !== key) return withString;
  return [withString, { ...message, [keyedBy]: Number(key) }].find((each) =>
    validate(schema, bodyFor(schema, each)).ok
  ) ?? withString;
}
