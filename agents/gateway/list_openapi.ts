// The parameters and the bodies of lists and counts, for the OpenAPI document.

import type { AgentDefinition } from "../../core/contract/definition.ts";
import { indexNamesOf } from "../../core/contract/index_fields.ts";
import { pageLimits } from "../../core/messages/inspection.ts";
import { type Operators, queryLimits, rangeOperators } from "../../core/messages/list_query.ts";
import { type ListOperation, listOperations } from "./lists.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface ListDescription {
  readonly description: string;
  /** The options of a GET. */
  readonly parameters: readonly Fields[];
  /** The schema of the answer. */
  readonly result: Fields;
}

/** The schemas of a query that a list may ask, and of its answer. */
export type AskSchemas = { readonly query: Fields; readonly answer: Fields };

const text = { type: "string" };
const scalar = { type: ["string", "number", "boolean", "null"] };
const count = { type: "integer", minimum: 0 };
const limit = { type: "integer", minimum: 1, maximum: pageLimits.most, default: pageLimits.usual };
const after = { ...text, description: 'The "next" of the page before' };
const offset = {
  ...count,
  maximum: queryLimits.offset,
  description: 'How many entities to skip; not with "after"',
};
const field = { ...text, description: "The field of the index whose values are counted" };
const partial = {
  type: "boolean",
  default: false,
  description: 'Whether the page may lack entities, and name them in "failed"',
};
const valuesMax = {
  type: "integer",
  minimum: 1,
  maximum: pageLimits.most,
  description: "How many values to return; default: all",
};
const closed = { additionalProperties: false };

const arrayOf = (items: Fields): Fields => ({ type: "array", items });

const objectOf = (required: Fields, optional: Fields = {}): Fields => (
  { type: "object", required: Object.keys(required), properties: { ...required, ...optional } }
);

const parameterOf = ([name, { description, ...schema }]: readonly [string, Fields]): Fields => (
  { name, in: "query", description, ...name === "field" && { required: true }, schema }
);

function whereParameter(description: string, value: Fields): Fields {
  const schema = { type: "object", additionalProperties: value };
  return { name: "where", in: "query", description, style: "form", explode: true, schema };
}

/** Describes `GET /AGENT/entities`. */
export function describePlainList(): ListDescription {
  return {
    description: "A page of entities, in the order of their keys.",
    parameters: [
      whereParameter("Fields of the index, with the values that they must have", text),
      ...Object.entries({ limit, after }).map(parameterOf),
    ],
    result: pageOf([]),
  };
}

/**
 * Describes the paths below `/AGENT/entities`, each with the `body` of its POST. Options that the
 * agent cannot serve are omitted.
 */
export function describeListOperations(
  definition: AgentDefinition,
  asks: readonly AskSchemas[],
): Record<ListOperation, ListDescription & { readonly body: Fields }> {
  const { sortable = [] } = definition;
  const direction = { ...text, enum: ["asc", "desc"] };
  const inBody = {
    limit,
    after,
    offset,
    field,
    partial,
    orderBy: { oneOf: sortable.map((name) => ({ ...objectOf({ [name]: direction }), ...closed })) },
    ask: {
      description: "A query for each entity, without its key",
      anyOf: asks.map(({ query }) => query),
    },
  };
  const inQuery = {
    ...inBody,
    orderBy: { ...text, enum: sortable.flatMap((name) => [name, `${name}:asc`, `${name}:desc`]) },
    ask: { ...text, description: "A query for each entity: its type, or its JSON without the key" },
  };
  const where = whereSchemaOf(definition);
  const filter = whereParameter(
    `FIELD=VALUE, or FIELD.in=VALUE for each of several values. A sortable field also has .${
      rangeOperators.join(", .")
    }`,
    { anyOf: [text, arrayOf(text)] },
  );
  const describe = (operation: ListOperation, description: string, result: Fields) => {
    const names = listOperations[operation]
      .filter((name) =>
        (name !== "orderBy" || sortable.length > 0) && (name !== "ask" || asks.length > 0)
      );
    const own = operation === "countBy" && { limit: valuesMax };
    const options = Object.fromEntries(names.map((name) => [name, { ...inBody, ...own }[name]]));
    return {
      description,
      parameters: [
        filter,
        ...names.map((name) => parameterOf([name, { ...inQuery, ...own }[name]])),
      ],
      body: {
        ...objectOf(operation === "countBy" ? { field } : {}, { where, ...options }),
        ...closed,
      },
      result,
    };
  };
  return {
    list: describe("list", "A page of entities, by a sortable field or by key.", pageOf(asks)),
    count: describe("count", "The number of entities that match.", objectOf({ count })),
    countBy: describe(
      "countBy",
      "The number of matching entities for each value of a field, the largest first.",
      objectOf({ counts: arrayOf(objectOf({ value: scalar, count })) }),
    ),
  };
}

function whereSchemaOf(definition: AgentDefinition): Fields {
  const { sortable = [] } = definition;
  const bound = { type: ["string", "number"] };
  const operands: Record<keyof Operators, Fields> = {
    in: { ...arrayOf(scalar), maxItems: queryLimits.in },
    gt: bound,
    gte: bound,
    lt: bound,
    lte: bound,
    startsWith: text,
  };
  const conditionOf = (hasRanges: boolean) => {
    const properties = hasRanges ? operands : { in: operands.in };
    return { anyOf: [scalar, { type: "object", properties, minProperties: 1, ...closed }] };
  };
  const names = [...indexNamesOf(definition) ?? [], ...sortable];
  return {
    type: "object",
    description: "Conditions on fields of the index. An array matches by any of its elements",
    properties: Object.fromEntries(
      names.map((name) => [name, conditionOf(sortable.includes(name))]),
    ),
    // An index may have fields that a new entity lacks.
    additionalProperties: conditionOf(sortable.length > 0),
  };
}

function pageOf(asks: readonly AskSchemas[]): Fields {
  const index = { type: "object", additionalProperties: { anyOf: [scalar, arrayOf(scalar)] } };
  const answer = { description: 'The answer to "ask"', anyOf: asks.map(({ answer }) => answer) };
  const failed = {
    ...arrayOf(objectOf({ key: text, code: text, why: text })),
    description: 'With "partial": the entities that the page lacks; omitted if it is whole',
  };
  return objectOf({
    entities: arrayOf(objectOf({ key: text, index }, asks.length > 0 ? { answer } : {})),
  }, {
    failed,
    next: { ...text, description: "Missing on the last page. An earlier one may be short" },
  });
}
