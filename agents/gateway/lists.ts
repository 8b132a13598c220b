// `GET /AGENT/entities`: the lists of the agents that the attr `list` names.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import { findExposed } from "../../core/grid/gateway.ts";
import { pageLimits, resultType, validateInspection } from "../../core/messages/inspection.ts";
import { errorAnswer, type GatewayAnswer, quote, wrongMethod } from "../http/answer.ts";
import { refuseEncoding } from "../http/encoding.ts";
import type { Question, Target } from "./routes.ts";
import type { GatewayContext } from "./state.ts";

/** The last part of the path. */
export const listName = "entities";

const exposed = { type: "ovid.list", kind: "query", answer: resultType } as const;

/** The agent may have a request or a query of the same name. */
export function isForList(
  { method }: HttpRequest,
  { agent, definition, name }: Target,
  { attrs }: GatewayContext,
): boolean {
  return name === listName && attrs.list.includes(agent) &&
    (method !== "POST" || findExposed(definition, name) === undefined);
}

/** Each parameter but `limit` and `after` is a field of the index. Fields with those names need `where.` before them. */
export function listQuestionOf(
  { method, query }: HttpRequest,
  { agent }: Target,
): Question | GatewayAnswer {
  if (method !== "GET" && method !== "HEAD") return wrongMethod(method, "GET");
  const invalid = (why: string) =>
    errorAnswer(400, `The query is invalid: ${why}`, true, { code: "invalid" });
  const [paging, where] = [new Map<string, string | number>(), new Map<string, string>()];
  for (const [name, value] of new URLSearchParams(query)) {
    const [into, field] = [
      name === "limit" || name === "after" ? paging : where,
      name.replace(/^where\./, ""),
    ];
    if (field === "__proto__") return invalid("no field can be named __proto__");
    if (into.has(field)) return invalid(`it has ${quote(name)} twice, expected one value`);
    if (name === "limit") paging.set(name, Number(value));
    else into.set(field, value);
  }
  const fields = {
    type: exposed.type,
    ...Object.fromEntries(paging),
    where: Object.fromEntries(where),
    asText: true,
  };
  const problem = validateInspection(fields);
  if (problem !== undefined) return invalid(problem);
  return refuseEncoding(query) ?? { agent, exposed, fields, key: undefined, refusal: undefined };
}

/** The body for the agent's result. */
export const listBodyOf = ({ items, next }: AnyMessage): object => ({ entities: items, next });

const text = { type: "string" };

/** The parameters and the body of a list, for OpenAPI. */
export const listDescription = {
  parameters: [
    {
      name: "where",
      in: "query",
      description: "Fields of the index, with the values that they must have",
      style: "form",
      explode: true,
      schema: { type: "object", additionalProperties: text },
    },
    {
      name: "limit",
      in: "query",
      schema: { type: "integer", minimum: 1, maximum: pageLimits.most, default: pageLimits.usual },
    },
    { name: "after", in: "query", description: 'The "next" of the page before', schema: text },
  ],
  schema: {
    type: "object",
    required: ["entities"],
    properties: {
      entities: {
        type: "array",
        items: {
          type: "object",
          required: ["key", "index"],
          properties: {
            key: text,
            index: {
              type: "object",
              additionalProperties: { type: ["string", "number", "boolean", "null"] },
            },
          },
        },
      },
      next: { ...text, description: "Missing on the last page. An earlier one may be short" },
    },
  },
} as const;
