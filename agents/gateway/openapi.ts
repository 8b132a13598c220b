// The OpenAPI 3.1 document of a gateway, made from the schemas of the agents that it exposes.

import { fieldsOf, mapValues } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import { missed, takesSubscribers } from "../../core/messages/events.ts";
import { type Exposed, exposedBy } from "../../core/grid/gateway.ts";
import { type Schema, toJsonSchema } from "../../core/schema/schema.ts";
import { idempotencyKeyLengthMax } from "../../core/contract/tags.ts";
import { childTypes } from "../../core/workflow/protocol.ts";
import { decoded, eventsName, pathOf } from "./routes.ts";
import { started } from "./stream_texts.ts";
import { describeListOperations, describePlainList, type ListDescription } from "./list_openapi.ts";
import { askableIn, exposedRowsOf, listName, listPathOf } from "./lists.ts";
import { emittedName } from "./change_routes.ts";
import { changeLimits } from "../../core/messages/changes.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface OpenApiOptions {
  readonly title: string;
  /** Whether requests need a token. */
  readonly hasToken: boolean;
  /** The agents whose entities it lists. */
  readonly listed: readonly string[];
}

const errorSchema = {
  type: "object",
  required: ["error", "certain"],
  properties: {
    error: { type: "string", description: "What went wrong" },
    certain: {
      type: "boolean",
      description:
        "True if this call has had no effect, and will have none; nor has an earlier one with its key had any",
    },
    code: { type: "string", description: "The cause, such as invalid, keyReused or timeout" },
    field: {
      type: "string",
      description: "The first field of the body that is wrong, or the unique field that is taken",
    },
  },
};

/** What each status of an error means, by the operations that can have it. */
const commonErrors = {
  400: "The query is invalid",
  403: "This Host or Origin is not allowed",
  503: "The agent is overloaded, there was no answer in time, or no room for the request",
};
const tokenErrors = { 401: "The token is missing or wrong" };
const bodyErrors = {
  400: "The body is invalid",
  413: "The body is too large",
  415: "The body is not application/json",
};
const callErrors = {
  ...bodyErrors,
  400: "The body or the idempotency key is invalid",
  500: "The handler threw an error, or its answer is too large",
  507: "The disk is full, and the request would add data",
};
const requestErrors = {
  ...callErrors,
  409:
    "Another entity has this value of a unique field, or the run of a signal has not started (notStarted) or does not expect it (unexpected)",
  410: "The entity was deleted while the request waited",
  422:
    "The idempotency key was used for a different request, or the key of a run for another input",
};

const idempotencyKey = {
  name: "Idempotency-Key",
  in: "header",
  description:
    "For a day, the same request with the same key gets the first answer, and has no effect",
  schema: { type: "string", minLength: 1, maxLength: idempotencyKeyLengthMax },
};

export function openApiOf(
  agents: ReadonlyMap<string, AgentDefinition>,
  { title, hasToken, listed }: OpenApiOptions,
): object {
  const schemas = new Map<string, unknown>([["Error", errorSchema]]);
  const paths = new Map<string, unknown>();
  const operationIds = new Set<string>();
  const failures = failuresOf({ ...commonErrors, ...hasToken && tokenErrors });
  for (const [agent, definition] of agents) {
    const added = new Map<string, string>();
    const nameOf = (type: string) =>
      added.getOrInsertComputed(
        type,
        () => addSchema(schemas, `${agent}.${type}`, definition.protocol[type]),
      );
    const bodyOf = (type: string) => jsonContent(nameOf(type));
    const add = (method: string, name: string, operation: Fields, path = pathOf(agent, name)) => {
      const operationId = freeName(`${agent}_${name}`, operationIds);
      operationIds.add(operationId);
      const responses = { ...failures, ...fieldsOf(operation.responses) };
      paths.set(path, {
        ...fieldsOf(paths.get(path)),
        [method]: { operationId, tags: [agent], ...operation, responses },
      });
    };
    for (const exposed of exposedBy(definition)) {
      add("post", exposed.type, operationOf(exposed, bodyOf));
    }
    if (takesSubscribers(definition)) {
      const event = eventSchemaOf(definition, nameOf);
      add("get", eventsName, streamOf(definition, event, listed.includes(agent)));
      const path = `${pathOf(agent, eventsName)}/${emittedName}`;
      const emits = definition.keyedBy !== undefined && definition.activities !== undefined;
      if (emits) add("get", emittedName, changeStreamOf("emitted", { event }), path);
    }
    if (!listed.includes(agent)) continue;
    const addLists = (all: ReturnType<typeof describeListOperations>, rows?: string) => {
      for (const [name, described] of Object.entries(all)) {
        const path = listPathOf(agent, name, rows);
        const get = listOf(name, described);
        const id = `${rows === undefined ? listName : `rows_${rows}`}_${name}`;
        add("get", `${id}_get`, get, path);
        add("post", id, withBody(get, described.body), path);
      }
    };
    for (const name of exposedRowsOf(definition)) {
      const own = addSchema(schemas, `${agent}.rows.${name}`, definition.rows?.[name]?.schema);
      const rows = { name, schema: { $ref: referenceTo(own) } };
      addLists(describeListOperations(definition, [], rows), name);
      if (!definition.rows?.[name]?.feed) continue;
      const fields = {
        id: { type: ["string", "number"] },
        row: rows.schema,
        range: { type: "object" },
      };
      const path = listPathOf(agent, eventsName, name);
      add(
        "get",
        `rows_${name}_${eventsName}`,
        changeStreamOf("row, deleted, deletedRange", fields),
        path,
      );
    }
    if (definition.index === undefined) continue;
    add("get", listName, listOf(listName, describePlainList()));
    // An exposed agent of a composite keeps its paths.
    if (agents.has(`${agent}/${listName}`)) continue;
    const asks = askableIn(definition).map(({ type, answer }) => ({
      query: askSchemaOf(fieldsOf(schemas.get(nameOf(type))), type, definition.keyedBy ?? ""),
      answer: { $ref: referenceTo(nameOf(answer)) },
    }));
    addLists(describeListOperations(definition, asks));
  }
  const versions = Array.from(agents, ([agent, { version }]) => `${agent} ${version}`);
  return {
    openapi: "3.1.0",
    info: { title, version: versions.join(", ") },
    servers: [{ url: "/" }],
    security: hasToken ? [{ token: [] }] : [],
    tags: Array.from(
      agents,
      ([name, { doc }]) => ({ name, ...doc !== "" && { description: doc } }),
    ),
    paths: Object.fromEntries(paths),
    components: {
      schemas: Object.fromEntries(schemas),
      ...hasToken && { securitySchemes: { token: { type: "http", scheme: "bearer" } } },
    },
  };
}

const descriptions: Readonly<Record<Exposed["kind"], string>> = {
  "request": "A request: it takes effect once.",
  "volatile request": "A volatile request: it stores nothing, and may run twice.",
  "query": "A query: it changes nothing.",
};

function operationOf({ type, kind, answer }: Exposed, bodyOf: (type: string) => Fields): Fields {
  const isRequest = kind === "request";
  return {
    summary: type,
    description: descriptions[kind],
    ...isRequest && { parameters: [idempotencyKey] },
    requestBody: { required: true, ...bodyOf(type) },
    responses: {
      200: { description: `The answer, ${answer}`, ...bodyOf(answer) },
      ...failuresOf(isRequest ? requestErrors : callErrors),
    },
  };
}

/**
 * The messages that are shown as events. An agent does not declare what it publishes, so these are
 * all but its queries, its closed requests, and what it only exchanges with the agents that it asks.
 */
function eventTypesOf(definition: AgentDefinition): string[] {
  const { protocol, requests, queries, asks = {} } = definition;
  const hidden = new Set([
    childTypes.answer,
    ...Object.keys({ ...requests, ...queries }),
    ...Object.entries(asks).flat(),
  ]);
  for (const { type, kind, answer } of exposedBy(definition)) {
    hidden.delete(answer);
    if (kind !== "query") hidden.delete(type);
  }
  return Object.keys(protocol).filter((type) => !hidden.has(type));
}

/** The schema of an event's data. */
function eventSchemaOf(definition: AgentDefinition, nameOf: (type: string) => string): Fields {
  const typed = (type: string): Fields => (
    { type: "object", required: ["type"], properties: { type: { const: type } } }
  );
  const own = eventTypesOf(definition)
    .map((type) => ({ allOf: [typed(type), { $ref: referenceTo(nameOf(type)) }] }));
  return { oneOf: [...own, typed(started.type), typed(missed.type)] };
}

function failuresOf(errors: Readonly<Record<string, string>>): Fields {
  const retryAfter = {
    description: "With the code overloaded: how many seconds to wait",
    schema: { type: "integer" },
  };
  return mapValues(errors, (description, status) => ({
    description,
    ...status === "503" && { headers: { "Retry-After": retryAfter } },
    ...jsonContent("Error"),
  }));
}

function listOf(summary: string, { description, parameters, result }: ListDescription): Fields {
  return {
    summary,
    description: `${description} 503 while the index is being built for a field that it needs.`,
    parameters,
    responses: {
      200: { description: "The result", content: { "application/json": { schema: result } } },
      ...(summary === "list" || summary === listName) &&
        failuresOf({ 500: "The page would lack an entity" }),
      ...summary === "countBy" && failuresOf({ 500: "The field has too many different values" }),
      ...summary === "sum" && failuresOf({ 500: "The sum is too large for a number" }),
    },
  };
}

/** The POST that takes the options of a GET as its body. */
function withBody({ parameters: _, responses, ...operation }: Fields, schema: Fields): Fields {
  return {
    ...operation,
    requestBody: { required: true, content: { "application/json": { schema } } },
    responses: { ...fieldsOf(responses), ...failuresOf(bodyErrors) },
  };
}

/** The schema of a query within a list, where it has its type and lacks its key. */
function askSchemaOf(schema: Fields, type: string, keyedBy: string): Fields {
  // The target of a reference would require the key.
  const { $ref: _, required, properties, ...rest } = schema;
  const { [keyedBy]: _key, ...others } = fieldsOf(properties);
  const branches = ["allOf", "anyOf", "oneOf"].flatMap((keyword) => {
    const parts = schema[keyword];
    return Array.isArray(parts)
      ? [[keyword, parts.map((part) => askSchemaOf(part, type, keyedBy))]]
      : [];
  });
  return {
    ...rest,
    ...Object.fromEntries(branches),
    type: "object",
    required: [
      "type",
      ...[required ?? []].flat().filter((name) => name !== keyedBy && name !== "type"),
    ],
    properties: { ...others, type: { const: type } },
  };
}

/** Describes a stream that can be resumed, whose events have these types and fields. */
function changeStreamOf(types: string, fields: Fields): Fields {
  const text = { type: "string" };
  const keys = { type: "array", items: text, minItems: 1, maxItems: changeLimits.keys };
  const schema = {
    type: "object",
    required: ["type"],
    properties: { type: text, key: text, ...fields },
  };
  return {
    summary: eventsName,
    description: "The changes of some entities after a cursor, as server-sent events.",
    parameters: [
      { name: "key", in: "query", required: true, description: "The entities", schema: keys },
      { name: "after", in: "query", description: "A cursor; default: from now on", schema: text },
      { name: "Last-Event-ID", in: "header", description: 'Replaces "after"', schema: text },
    ],
    responses: {
      200: {
        description: `The type of an event is ${types}, or ${missed.type}. Its id is its cursor`,
        content: { "text/event-stream": { schema } },
      },
    },
  };
}

function streamOf({ keyedBy }: AgentDefinition, event: Fields, isListed: boolean): Fields {
  const parameter = (name: string, place: string, description: string) => (
    { name, in: place, description, schema: { type: "string" } }
  );
  return {
    summary: eventsName,
    description: "What the agent publishes from now on, as server-sent events.",
    parameters: [
      ...keyedBy === undefined ? [] : [{
        ...parameter("key", "query", `Only the events of this ${keyedBy}`),
        ...!isListed && { required: true },
      }],
      parameter("Last-Event-ID", "header", "The last id that an earlier stream has given"),
    ],
    responses: {
      200: {
        description: `The data of each event is a message with its type, or ${
          JSON.stringify(missed)
        } where some may be missing`,
        content: { "text/event-stream": { schema: event } },
      },
    },
  };
}

const referenceTo = (name: string) => `#/components/schemas/${name}`;

function jsonContent(name: string): Fields {
  return { content: { "application/json": { schema: { $ref: referenceTo(name) } } } };
}

/**
 * Adds the schema of a message to the components, and returns its name there. In the document, `#` no longer means the
 * schema itself. So each of its `$defs` becomes a component too, and its references are changed.
 */
function addSchema(
  schemas: Map<string, unknown>,
  wanted: string,
  schema: Schema<unknown> | undefined,
): string {
  const { $schema: _, $id: _id, $defs, ...root } = (schema && toJsonSchema(schema)) ??
    { type: "object", description: "Its validator gives no JSON Schema" };
  /** The component name and the content of each part of the schema, by its original `$ref`. */
  const parts = new Map<string, readonly [name: string, content: unknown]>();
  const add = (reference: string, wanted: string, content: unknown) => {
    const name = freeName(wanted, schemas);
    schemas.set(name, undefined);
    parts.set(reference, [name, content]);
    return name;
  };
  const name = add("#", wanted, withoutType(root));
  for (const [key, content] of Object.entries(fieldsOf($defs))) {
    const token = key.replaceAll("~", "~0").replaceAll("/", "~1");
    add(`#/$defs/${token}`, `${name}.${key}`, content);
  }
  const moved = (reference: string) => {
    const [, start = "#", rest = ""] = /^(#\/\$defs\/[^/]*|#)(.*)$/.exec(reference) ?? [];
    const [part] = parts.get(start) ?? parts.get(decoded(start)) ?? [];
    return part === undefined ? reference : referenceTo(part) + rest;
  };
  for (const [part, content] of parts.values()) schemas.set(part, withReferences(content, moved));
  return name;
}

/** Makes the field `type` optional in a schema, since an HTTP body takes its type from the path. */
function withoutType(schema: Fields): Fields {
  const { required, anyOf, oneOf } = schema;
  return {
    ...schema,
    ...Array.isArray(required) && { required: required.filter((field) => field !== "type") },
    ...Array.isArray(anyOf) && { anyOf: anyOf.map(withoutType) },
    ...Array.isArray(oneOf) && { oneOf: oneOf.map(withoutType) },
  };
}

function withReferences(value: unknown, moved: (reference: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => withReferences(item, moved));
  if (typeof value !== "object" || value === null) return value;
  return mapValues(fieldsOf(value), (part, key) => {
    const isLocal = key === "$ref" && typeof part === "string" && part.startsWith("#");
    return isLocal ? moved(part) : withReferences(part, moved);
  });
}

/** An unused component name like `wanted`, with only the characters that OpenAPI allows. */
function freeName(wanted: string, taken: { has(name: string): boolean }): string {
  const plain = wanted.replace(/[^\w.-]/g, "_");
  let name = plain;
  for (let count = 2; taken.has(name); count++) name = `${plain}_${count}`;
  return name;
}
