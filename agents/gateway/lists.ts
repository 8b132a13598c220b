// Reads the requests for lists, counts and sums of the agents that the attr `list` names.
//
// At `/AGENT/entities`, every parameter but `limit` and `after` is a field of the index, and a field may have any name.
// The further options therefore have paths of their own below it. A collection of rows has the same paths below
// `/AGENT/rows/NAME`, if the agent's `fromClients` names it, since a list shows whole rows.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import { indexNamesOf, indexSourceOf } from "../../core/contract/index_fields.ts";
import { copyJson } from "../../core/data/data.ts";
import { lengths, validateSize } from "../../core/data/lengths.ts";
import { literalFieldsOf } from "../../core/definitions/literal_fields.ts";
import { messageOf } from "../../core/error.ts";
import { type Exposed, exposedBy, findExposed } from "../../core/grid/gateway.ts";
import { resultType, validateInspection } from "../../core/messages/inspection.ts";
import {
  parseAsk,
  parseList,
  parseOrdering,
  type TextCondition,
  whereOf,
} from "../../core/messages/list_text.ts";
import { oneOf, quote } from "../../core/text/wording.ts";
import { errorAnswer, type GatewayAnswer, notFound, wrongMethod } from "../http/answer.ts";
import { readBody } from "../http/body.ts";
import { refuseEncoding } from "../http/encoding.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { beginListing, nextMessageOf } from "./listing.ts";
import { invalid, pathOf, type RouteTarget, targetOf } from "./routes.ts";
import type { GatewayContext, GatewayQuestion } from "./state.ts";
import { type Invalid, invalidAt } from "../../core/messages/failure.ts";
import { validateOptions } from "../../core/text/option_table.ts";
import { clientNameOfRows } from "../../core/contract/rows.ts";
import { withKeyCondition } from "../../core/messages/list_query.ts";
import { allOperators, type ListOperator } from "../../core/messages/list_operators.ts";

/** The part of the path after the agent. */
export const listName = "entities";

/** The paths below `/AGENT/entities`, each with its options besides `where`. */
export const listOperations = {
  list: ["search", "orderBy", "fields", "limit", "after", "offset", "ask", "partial"],
  count: ["search"],
  countBy: ["field", "search", "limit"],
  sum: ["field", "search"],
} as const;

export const rowOperations = {
  ...listOperations,
  list: ["search", "orderBy", "limit", "after", "offset", "partial"],
} as const;

export type ListOperation = keyof typeof listOperations;

/**
 * Whether a GET reads the name of an option as that option. `search` and `fields` are likely names
 * for fields of an index, so that depends on the agent.
 */
export function isQueryOption(name: string, definition: AgentDefinition): boolean {
  if (name === "search") return definition.search !== undefined;
  return name !== "fields" || !mayHaveField(definition, name);
}

/** Whether the index has a field, or its source suggests that some entities have it. */
function mayHaveField(definition: AgentDefinition, field: string): boolean {
  if (indexNamesOf(definition)?.includes(field)) return true;
  const source = indexSourceOf(definition);
  return source.includes(field) &&
    (literalFieldsOf(source) ?? source.split(/[^\w$]+/)).includes(field);
}

/** @param rows The collection; undefined for the entities. */
export const listPathOf = (agent: string, operation: string, rows?: string): string =>
  `${
    rows === undefined ? pathOf(agent, listName) : `${pathOf(agent, "rows")}/${rows}`
  }/${operation}`;

/** The collections that an agent lets HTTP callers list. */
export function exposedRowsOf({ fromClients = [] }: AgentDefinition): string[] {
  const start = clientNameOfRows("");
  return fromClients.filter((name) => name.startsWith(start))
    .map((name) => name.slice(start.length));
}

/** An agent, and the collection that a path names. */
type ListTarget = RouteTarget & { readonly rows?: string };

/** What the start of a path lists; undefined if it names no list. */
export function listTargetOf(start: string, ctx: GatewayContext): ListTarget | undefined {
  const target = targetOf(start, ctx);
  if (target !== undefined) return target.name === listName ? target : undefined;
  const last = start.lastIndexOf("/");
  const owner = targetOf(start.slice(0, last), ctx);
  return owner?.name === "rows" ? { ...owner, rows: start.slice(last + 1) } : undefined;
}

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

/** The answer if the gateway does not show an agent's entities, or that collection of theirs. */
export function refuseList(
  target: ListTarget,
  { attrs }: GatewayContext,
): GatewayAnswer | undefined {
  const { agent, definition, rows } = target;
  if (!attrs.list.includes(agent)) return notListed(target);
  if (rows === undefined || exposedRowsOf(definition).includes(rows)) return undefined;
  const served = exposedRowsOf(definition);
  const others = served.length === 0 ? "" : `expected ${oneOf(served)}, or `;
  const why = `${others}name ${quote(clientNameOfRows(rows))} in its fromClients`;
  return errorAnswer(404, `Cannot list the rows of ${quote(agent)}: ${why}`, true);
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
    isOption: (name) => name === "limit" || name === "after",
    operators: [],
  });
  if ("status" in question) return question;
  const hint = `; for other options and for operators, use ${listPathOf(target.agent, "list")}`;
  return { ...question, hint };
}

/** Reads a request for a path below `/AGENT/entities` or `/AGENT/rows/NAME`; undefined for any other path. */
export function operationQuestionOf(
  request: HttpRequest,
  ctx: GatewayContext,
): GatewayQuestion | GatewayAnswer | undefined {
  const { method, path, query } = request;
  const last = path.lastIndexOf("/");
  const target = listTargetOf(path.slice(0, last), ctx);
  if (target === undefined) return undefined;
  const refusal = refuseList(target, ctx);
  if (refusal !== undefined) return refusal;
  const { rows } = target;
  const operation = path.slice(last + 1);
  if (!isOperation(operation)) {
    return notFound(
      path,
      Object.keys(listOperations).map((each) => listPathOf(target.agent, each, rows)),
    );
  }
  const names: readonly string[] = (rows === undefined ? listOperations : rowOperations)[operation];
  if (method === "GET" || method === "HEAD") {
    const isOption = (name: string) =>
      names.includes(name) && (rows !== undefined || isQueryOption(name, target.definition));
    const syntax = { isOption, operators: allOperators };
    const question = questionOfQuery(query, target, operation, syntax);
    if ("status" in question || isOption("search")) return question;
    const hint = `; "search" is read as a field, since the agent declares no search`;
    return new URLSearchParams(query).has("search") ? { ...question, hint } : question;
  }
  if (method !== "POST") return wrongMethod(method, "GET, POST");
  if (query !== "") return invalid("query", "a POST takes all options in its body");
  const body = request.body === "" ? { fields: {} } : readBody(request, { code: "invalid" });
  if (body.refusal !== undefined) return body.refusal;
  const filters = rows === undefined ? ["where"] : ["key", "where"];
  const known = Object.fromEntries([...filters, ...names].map((name) => [name, true]));
  const unknown = validateOptions(body.fields, known);
  if (unknown !== undefined) return invalid("body", unknown);
  const options = withKeyCondition(body.fields, rows);
  if (typeof options === "string") return invalid("body", `key: ${options}`, "key");
  return questionOfOptions(options, target, operation, "body");
}

const isOperation = (name: string): name is ListOperation => Object.hasOwn(listOperations, name);

/**
 * How to read a query string: which parameters are options, and which operators may end the name of
 * any other parameter.
 */
interface QuerySyntax {
  isOption(name: string): boolean;
  readonly operators: readonly ListOperator[];
}

function questionOfQuery(
  query: string,
  target: ListTarget,
  operation: ListOperation,
  syntax: QuerySyntax,
): GatewayQuestion | GatewayAnswer {
  try {
    return refuseEncoding(query) ??
      questionOfOptions(parseQuery(query, syntax, target.definition), target, operation, "query");
  } catch (error) {
    if (error instanceof SyntaxError) return invalid("query", error.message);
    throw error;
  }
}

const parsers: Readonly<Record<string, (text: string) => unknown>> = {
  limit: Number,
  offset: Number,
  orderBy: parseOrdering,
  fields: parseList,
  ask: parseAsk,
  partial: (text) => text === "true" || (text === "false" ? false : text),
};

/**
 * Parses a query string into options and conditions. A field that has the name of an option needs
 * the prefix `where.`.
 */
function parseQuery(query: string, syntax: QuerySyntax, definition: AgentDefinition): Options {
  const { operators } = syntax;
  const options: Record<string, unknown> = {};
  const conditions: TextCondition[] = [];
  const seen = new Set<string>();
  for (const [name, value] of new URLSearchParams(query)) {
    const isOption = syntax.isOption(name);
    const path = name.replace(/^where\./, "");
    const operator = operators.find((each) => hasOperator(path, each, definition));
    if (isOption ? name in options : operator === undefined && seen.has(path)) {
      const advice = operators.length === 0 ? "" : adviceOnRepeated(name, isOption);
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

/**
 * The operators that win over a field whose name ends in them. Any other operator yields to such a
 * field, so that adding one changes the meaning of no URL.
 */
const reservedSuffixes: ReadonlySet<ListOperator> = new Set([
  "in",
  "gt",
  "gte",
  "lt",
  "lte",
  "startsWith",
]);

/** Whether a parameter's name ends in an operator. A field such as `notify.all` stays a field. */
function hasOperator(
  path: string,
  operator: ListOperator,
  definition: AgentDefinition,
): boolean {
  if (!path.endsWith(`.${operator}`)) return false;
  return reservedSuffixes.has(operator) || !mayHaveField(definition, path);
}

function adviceOnRepeated(name: string, isOption: boolean): string {
  if (!isOption) return `; repeat ${quote(`${name}.in`)} instead`;
  return name === "orderBy" || name === "fields" ? "; separate its fields by commas" : "";
}

function questionOfOptions(
  options: Options,
  { agent, definition, rows }: ListTarget,
  operation: ListOperation,
  source: "query" | "body",
): GatewayQuestion | GatewayAnswer {
  if ((operation === "countBy" || operation === "sum") && typeof options.field !== "string") {
    return invalid(source, "field: expected the name of a field of the index", "field");
  }
  const type = operation === "list" ? "ovid.list" : "ovid.count";
  const problem = validateInspection({ ...options, type }) ?? validateForm(options) ??
    validateAsk(options.ask as AnyMessage | undefined, definition);
  if (problem !== undefined) return invalid(source, problem.why, problem.field);
  const { field, ...others } = options;
  const query = operation === "sum" ? { ...others, sum: String(field) } : options;
  const listing = beginListing(
    type,
    { ...query, ...rows !== undefined && { rows } },
    isWorkflow(definition),
  );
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
