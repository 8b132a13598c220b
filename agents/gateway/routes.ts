// Turns an HTTP request into a question for an agent, or says what is wrong with it. Nothing here has an effect.

import { isBounded, quickCheck, validateJson } from "../../core/schema/quick_check.ts";
import { Interruption, withinLimit } from "../../core/contract/time_limit.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { checkedJson } from "../../core/data/data.ts";
import { isWithinBytes, validateRequestSize, valueBytesMax } from "../../core/data/lengths.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import { metricsPath } from "../../core/contract/http_rules.ts";
import { validateEntityKey } from "../../core/definitions/entities.ts";
import { messageOf } from "../../core/error.ts";
import { takesSubscribers } from "../../core/messages/events.ts";
import { exposedBy, findExposed, isUnexposed } from "../../core/grid/gateway.ts";
import type { AgentId } from "../../core/id.ts";
import { validateWrittenKey } from "../../core/json_input.ts";
import { describeIssues, issuePath, type SchemaIssue } from "../../core/schema/schema.ts";
import { validateIdempotencyKey } from "../../core/contract/tags.ts";
import {
  errorAnswer,
  type GatewayAnswer,
  notFound,
  uncertain,
  wrongMethod,
} from "../http/answer.ts";
import { readBody } from "../http/body.ts";
import { idempotencyKeyOf, percentDecoded } from "../http/encoding.ts";
import type { GatewayContext, GatewayQuestion } from "./state.ts";
import { bodyFor } from "../../core/schema/fields/message.ts";
import { entityKeyOf } from "../../core/contract/entity_key.ts";

/** What a path of the form `/AGENT/NAME` leads to. */
export interface RouteTarget {
  readonly agent: AgentId;
  readonly definition: AgentDefinition;
  readonly name: string;
}

export const openApiPath = "/openapi.json";

/** The last part of the path of an agent's events. */
export const eventsName = "events";

/**
 * How many characters of a validation error an answer includes. The error may quote the whole body.
 */
const problemLengthMax = 1000;

/** The path of a request or a query. The name of an agent of a composite has slashes. */
export function pathOf(agent: string, type: string): string {
  return `/${[...agent.split("/"), type].map(encodeURIComponent).join("/")}`;
}

/** Resolves a path of the form `/AGENT/NAME`; undefined unless it names an exposed agent. */
export function targetOf(path: string, ctx: GatewayContext): RouteTarget | undefined {
  const last = path.lastIndexOf("/");
  const agent = decoded(path.slice(1, last)) as AgentId;
  const name = decoded(path.slice(last + 1));
  if (last < 1 || !ctx.attrs.expose.includes(agent)) return undefined;
  const definition = ctx.system.declaredBy(agent);
  return definition && { agent, definition, name };
}

export function unknownPath(path: string, ctx: GatewayContext): GatewayAnswer {
  // For the path /AGENT, list the paths that this agent serves.
  const target = targetOf(`${path}/`, ctx);
  if (target !== undefined) return notFound(path, pathsOf(target.agent, target.definition));
  if (path === metricsPath) {
    return errorAnswer(
      404,
      'This gateway serves no metrics: set "metrics": true in its attrs',
      true,
    );
  }
  return notFound(path, [
    ...ctx.attrs.expose.map((agent) => `${pathOf(agent, "")}...`),
    openApiPath,
  ]);
}

function pathsOf(agent: string, definition: AgentDefinition): string[] {
  const names = new Set(exposedBy(definition).map(({ type }) => type));
  if (takesSubscribers(definition)) names.add(eventsName);
  return [...names].map((name) => pathOf(agent, name));
}

/** Whether a request is for a stream of events. The agent may have a request or a query of the same name. */
export function isForEvents({ method }: HttpRequest, { definition, name }: RouteTarget): boolean {
  return name === eventsName && takesSubscribers(definition) &&
    (method !== "POST" || findExposed(definition, name) === undefined);
}

/** What a request asks of an agent, or the answer that refuses it. */
export function questionOf(
  request: HttpRequest,
  target: RouteTarget,
): GatewayQuestion | GatewayAnswer {
  const { agent, definition, name: type } = target;
  const exposed = findExposed(definition, type);
  if (exposed === undefined) {
    if (!isUnexposed(definition, type)) {
      return notFound(request.path, pathsOf(agent, definition));
    }
    const error = `Cannot ${type} a run of ${agent}: name "${type}" in the workflow's fromClients`;
    return errorAnswer(403, error, true, { code: "forbidden" });
  }
  if (request.method !== "POST") return wrongMethod(request.method, "POST");
  const body = request.body === "" ? { fields: {} } : readBody(request, { code: "invalid" });
  if (body.refusal !== undefined) return body.refusal;
  const fields = { type, ...body.fields } as AnyMessage;
  const key = exposed.kind === "request" ? idempotencyKeyOf(request.headers) : undefined;
  const keyProblem = key === undefined ? undefined : validateIdempotencyKey(key);
  if (keyProblem !== undefined) return errorAnswer(400, keyProblem, true, { code: "invalid" });
  const malformed = refuseForm(fields, type, request.body);
  if (malformed !== undefined) return malformed;
  const { keyedBy } = definition;
  const inexact = keyedBy && validateWrittenKey(request.body, fields, keyedBy);
  const refusal = inexact ? invalid("body", inexact, keyedBy) : refuseContent(fields, definition);
  if (refusal !== undefined && key === undefined) return refusal;
  // The agent would see only the rounded number, which an earlier release has accepted.
  if (refusal !== undefined && inexact) return uncertain(refusal);
  return { agent, exposed, fields, key, refusal };
}

/** Refuses what no client may send, whatever the schema says. */
function refuseForm(fields: AnyMessage, type: string, body: string): GatewayAnswer | undefined {
  if (fields.type !== type) {
    return invalid("body", "type: the path names the type; leave it out", "type");
  }
  for (const field in fields) {
    // With such a field, a caller could choose the session of its request, or its shard.
    if (!field.startsWith("ovid.")) continue;
    return invalid("body", `${field}: names that begin with "ovid." are reserved`, field);
  }
  const written = body.length + `{"type":"${type}"}`.length;
  const problem = validateRequestSize(fields, written);
  if (problem !== undefined) {
    const error = `The request is ${problem}`;
    if (!isWithinBytes(fields, valueBytesMax)) return errorAnswer(413, error, true);
    return errorAnswer(400, error, true, { code: "invalid" });
  }
  try {
    checkedJson(fields);
  } catch (error) {
    // JSON.parse reads 1e999 as Infinity, and takes __proto__ for a name.
    return invalid("body", messageOf(error));
  }
}

/**
 * Validates a body against the agent's schema. The agent validates it too, but an error found here
 * costs no commit, and is found even while the agent is down.
 */
function refuseContent(fields: AnyMessage, definition: AgentDefinition): GatewayAnswer | undefined {
  const { protocol: { [fields.type]: schema }, keyedBy } = definition;
  if (schema && isBounded(quickCheck(schema))) return refuseMisfit(fields, definition);
  const key = keyedBy === undefined ? undefined : entityKeyOf(fields[keyedBy]);
  const call = { kind: "schema", name: fields.type, key, message: fields, isPure: true };
  try {
    return withinLimit(definition, call, () => refuseMisfit(fields, definition));
  } catch (error) {
    if (error instanceof Interruption) return invalid("body", error.message);
    throw error;
  }
}

function refuseMisfit(fields: AnyMessage, definition: AgentDefinition): GatewayAnswer | undefined {
  const { protocol: { [fields.type]: schema }, keyedBy } = definition;
  if (schema !== undefined && !quickCheck(schema)(fields)) {
    const verdict = validateJson(schema, bodyFor(schema, fields));
    if (!verdict.ok) {
      return invalid("body", describeIssues(verdict.issues), fieldOf(verdict.issues[0]));
    }
  }
  const problem = keyedBy === undefined ? undefined : validateEntityKey(fields, keyedBy);
  return problem === undefined ? undefined : invalid("body", problem, keyedBy);
}

/** The place of an issue, such as `lines[0].units`; undefined if it is about the whole body. */
function fieldOf(issue: SchemaIssue | undefined): string | undefined {
  if (issue === undefined) return undefined;
  // Zod reports an unknown field as an issue of the object that has it.
  const { keys } = fieldsOf(issue);
  const unknown = Array.isArray(keys) ? keys.slice(0, 1) : [];
  return issuePath({ message: "", path: [...issue.path ?? [], ...unknown] }) || undefined;
}

export function invalid(source: "query" | "body", problem: string, field?: string): GatewayAnswer {
  const error = `The ${source} is invalid: ${problem.slice(0, problemLengthMax)}`;
  return errorAnswer(400, error, true, { code: "invalid", field });
}

/** Decodes a segment of a path. Invalid percent-encoding gives "", which matches no route. */
export function decoded(text: string): string {
  return percentDecoded(text) ?? "";
}
