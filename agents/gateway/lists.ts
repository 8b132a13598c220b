// Reads the requests for lists and counts of the agents that the attr `list` names.
//
// At `/AGENT/entities`, every parameter but `limit` and `after` is a field of the index, and a field may have any name.
// The further options therefore have paths of their own below it.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import { copyJson } from "../../core/data/data.ts";
import { lengths, validateSize } from "../../core/data/lengths.ts";
import { messageOf } from "../../core/error.ts";
import { type Exposed, exposedBy, findExposed } from "../../core/grid/gateway.ts";
import { resultType, validateInspection } from "../../core/messages/inspection.ts";
import {
  parseAsk,
  parseOrdering,
  type TextCondition,
  textOperators,
  whereOf,
} from "../../core/messages/list_text.ts";
import { quote } from "../../core/text/wording.ts";
import { errorAnswer, type GatewayAnswer, notFound, wrongMethod } from "../http/answer.ts";
import { readBody } from "../http/body.ts";
import { refuseEncoding } from "../http/encoding.ts";
import { runsOf } from "./hidden_errors.ts";
import { beginListing, nextMessageOf } from "./listing.ts";
import { invalid, pathOf, type RouteTarget, targetOf } from "./routes.ts";
import type { GatewayContext, GatewayQuestion } from "./state.ts";
import { type Invalid, invalidAt } from "../../core/messages/failure.ts";
import { validateOptions } from "../../core/text/option_table.ts";

/** The part of the path after the agent. */
export const listName = "entities";

/** The paths below `/AGENT/entities`, each with its options besides `where`. */
export const listOperations = {
  list: ["orderBy", "limit", "after", "offset", "ask", "partial"],
  count: [],
  countBy: ["field", "limit"],
} as const;

export type ListOperation = keyof typeof listOperations;

export const listPathOf = (agent: string, operation: string): string =>
  `${pathOf(agent, listName)}/${operation}`;

/** The queries that a list may ask: those that have a path of their own. */
export const askableIn = (definition: AgentDefinition): Exposed[] =>
  exposedBy(definition).filter(({ kind }) => kind === "query");

type Options = Readonly<Record<string, unknown>>;

/** Reads a request for an agent's list; undefined if it is for a request or a query, which may have the same name. */
export function listQuestionOf(
  request: HttpRequest,
  target: RouteTarget,
  { attrs }: GatewayContext,
): GatewayQuestion | GatewayAnswer | undefined {
  const { agent, definition, name } = target;
  if (name !== listName) return undefined;
  const isExposed = findExposed(definition, name) !== undefined;
  if (!attrs.list.includes(agent)) return isExposed ? undefined : notListed(target);
  return isExposed && request.method === "POST" ? undefined : plainListOf(request, target);
}

function notListed({ agent, definition }: RouteTarget): GatewayAnswer {
  const why = definition.keyedBy === undefined
    ? "it has no keyedBy"
    : `the gateway's attr "list" does not name it`;
  return errorAnswer(404, `Cannot list the entities of ${quote(agent)}: ${why}`, true);
}

/** Reads `GET /AGENT/entities`. */
function plainListOf(
  { method, query }: HttpRequest,
  target: RouteTarget,
): GatewayQuestion | GatewayAnswer {
  if (method !== "GET" && method !== "HEAD") return wrongMethod(method, "GET");
  const question = questionOfQuery(query, target, "list", {
    names: ["limit", "after"],
    operators: [],
  });
  if ("status" in question) return question;
  const hint = `; for orderBy, offset, ask and operators, use ${listPathOf(target.agent, "list")}`;
  return { ...question, hint };
}

/** Reads a request for a path below `/AGENT/entities`; undefined for any other path. */
export function operationQuestionOf(
  request: HttpRequest,
  ctx: GatewayContext,
): GatewayQuestion | GatewayAnswer | undefined {
  const { method, path, query } = request;
  const last = path.lastIndexOf("/");
  const target = targetOf(path.slice(0, last), ctx);
  if (target?.name !== listName) return undefined;
  if (!ctx.attrs.list.includes(target.agent)) return notListed(target);
  const operation = path.slice(last + 1);
  if (!isOperation(operation)) {
    return notFound(
      path,
      Object.keys(listOperations).map((each) => listPathOf(target.agent, each)),
    );
  }
  const names: readonly string[] = listOperations[operation];
  if (method === "GET" || method === "HEAD") {
    return questionOfQuery(query, target, operation, { names, operators: textOperators });
  }
  if (method !== "POST") return wrongMethod(method, "GET, POST");
  if (query !== "") return invalid("query", "a POST takes all options in its body");
  const body = request.body === "" ? { fields: {} } : readBody(request, { code: "invalid" });
  if (body.refusal !== undefined) return body.refusal;
  const known = Object.fromEntries(["where", ...names].map((name) => [name, true]));
  const unknown = validateOptions(body.fields, known);
  if (unknown !== undefined) return invalid("body", unknown);
  return questionOfOptions(body.fields, target, operation, "body");
}

const isOperation = (name: string): name is ListOperation => Object.hasOwn(listOperations, name);

/**
 * How to read a query string: which parameters are options, and which operators may end the name of
 * any other parameter.
 */
interface QuerySyntax {
  readonly names: readonly string[];
  readonly operators: readonly TextCondition[1][];
}

function questionOfQuery(
  query: string,
  target: RouteTarget,
  operation: ListOperation,
  syntax: QuerySyntax,
): GatewayQuestion | GatewayAnswer {
  try {
    return refuseEncoding(query) ??
      questionOfOptions(parseQuery(query, syntax), target, operation, "query");
  } catch (error) {
    if (error instanceof SyntaxError) return invalid("query", error.message);
    throw error;
  }
}

const parsers: Readonly<Record<string, (text: string) => unknown>> = {
  limit: Number,
  offset: Number,
  orderBy: parseOrdering,
  ask: parseAsk,
  partial: (text) => text === "true" || (text === "false" ? false : text),
};

/**
 * Parses a query string into options and conditions. A field that has the name of an option needs
 * the prefix `where.`.
 */
function parseQuery(query: string, { names, operators }: QuerySyntax): Options {
  const options: Record<string, unknown> = {};
  const conditions: TextCondition[] = [];
  const seen = new Set<string>();
  for (const [name, value] of new URLSearchParams(query)) {
    const isOption = names.includes(name);
    const path = name.replace(/^where\./, "");
    const operator = operators.find((each) => path.endsWith(`.${each}`));
    if (isOption ? name in options : operator === undefined && seen.has(path)) {
      const advice = isOption || operators.length === 0
        ? ""
        : `; repeat ${quote(`${name}.in`)} instead`;
      throw new SyntaxError(`it has ${quote(name)} twice, expected one value${advice}`);
    }
    if (isOption) options[name] = (parsers[name] ?? String)(value);
    else if (operator) conditions.push([path.slice(0, -operator.length - 1), operator, value]);
    else {
      seen.add(path);
      conditions.push([path, "in", value]);
    }
  }
  return { ...options, where: whereOf(conditions), asText: true };
}

function questionOfOptions(
  options: Options,
  { agent, definition }: RouteTarget,
  operation: ListOperation,
  source: "query" | "body",
): GatewayQuestion | GatewayAnswer {
  if (operation === "countBy" && typeof options.field !== "string") {
    return invalid(source, "field: expected the name of a field of the index", "field");
  }
  const type = operation === "list" ? "ovid.list" : "ovid.count";
  const problem = validateInspection({ ...options, type }) ?? validateForm(options) ??
    validateAsk(options.ask as AnyMessage | undefined, definition);
  if (problem !== undefined) return invalid(source, problem.why, problem.field);
  const listing = beginListing(type, options, runsOf(definition));
  const exposed = { type, kind: "query", answer: resultType } as const;
  return { agent, exposed, fields: nextMessageOf(listing), listing };
}

function validateForm(options: Options): Invalid | undefined {
  try {
    const why = validateSize(copyJson(options), lengths.part);
    return why === undefined ? undefined : { why };
  } catch (error) {
    // JSON.parse reads 1e999 as Infinity, and takes __proto__ for a name.
    return { why: messageOf(error) };
  }
}

/** A query that is closed to clients gets the same error as one that does not exist. */
function validateAsk(
  ask: AnyMessage | undefined,
  definition: AgentDefinition,
): Invalid | undefined {
  if (ask === undefined) return undefined;
  const known = askableIn(definition).map(({ type }) => type);
  if (known.length === 0) return invalidAt("ask", "the agent has no query for clients");
  if (!known.includes(ask.type)) {
    return invalidAt("ask", `the query is ${quote(ask.type)}, expected one of ${known.join(", ")}`);
  }
  const reserved = Object.keys(ask).find((field) => field.startsWith("ovid."));
  if (reserved === undefined) return undefined;
  return invalidAt(
    "ask",
    `it has ${quote(reserved)}, but names that begin with "ovid." are reserved`,
  );
}
