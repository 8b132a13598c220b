// The parameters and the bodies of lists, counts and sums, for the OpenAPI document.

import type { AgentDefinition } from "../../core/contract/definition.ts";
import { indexLimits, indexNamesOf } from "../../core/contract/index_fields.ts";
import { pageLimits } from "../../core/messages/inspection.ts";
import { queryLimits } from "../../core/messages/list_query.ts";
import { isQueryOption, type ListOperation, listOperations, rowOperations } from "./lists.ts";
import { listOptionsOf, ownRowFields } from "../../core/contract/rows.ts";
import { type ListOperator, rangeOperators } from "../../core/messages/list_operators.ts";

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
const summed = { ...text, description: "The field of the index whose numbers are added up" };
const search = {
  ...text,
  maxLength: queryLimits.searchLength,
  description: "Words that the text of an entity must all have. The last one is a prefix",
};
const fields = {
  type: "array",
  items: text,
  maxItems: indexLimits.fields,
  description: "The fields of the index that each entity of the page has; default: all",
};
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

const stringOrNumber = { type: ["string", "number"] };
const owners = {
  description: "The entity whose rows are wanted, or several; default: all",
  anyOf: [stringOrNumber, { ...objectOf({ in: arrayOf(stringOrNumber) }), ...closed }],
};

const parameterOf = ([name, { description, ...schema }]: readonly [string, Fields]): Fields => ({
  name,
  in: "query",
  description,
  ...name === "field" && { required: true },
  ...schema.type === "array" && { style: "form", explode: false },
  schema,
});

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
 *
 * @param rows Set for the paths of a collection.
 */
export function describeListOperations(
  definition: AgentDefinition,
  asks: readonly AskSchemas[],
  rows?: { readonly name: string; readonly schema: Fields },
): Record<ListOperation, ListDescription & { readonly body: Fields }> {
  const { sortable, hasSearch } = listOptionsOf(definition, rows?.name);
  const items = rows === undefined ? "entities" : "rows";
  const { inBody, inQuery } = optionSchemasOf(sortable, asks);
  const lacks: Fields = {
    search: !hasSearch,
    orderBy: sortable.length === 0,
    ask: asks.length === 0,
  };
  const where = whereSchemaOf(rows ? ownRowFields : indexNamesOf(definition) ?? [], sortable);
  const filter = whereParameter(
    "FIELD=VALUE. Repeat FIELD.in=VALUE for any of several values, FIELD.not=VALUE for none of them, " +
      `and FIELD.all=VALUE for all. A sortable field also has .${rangeOperators.join(", .")}`,
    { anyOf: [text, arrayOf(text)] },
  );
  const describe = (operation: ListOperation, description: string, result: Fields) => {
    const names = (rows ? rowOperations : listOperations)[operation].filter((name) => !lacks[name]);
    const own =
      { list: {}, count: {}, countBy: { limit: valuesMax }, sum: { field: summed } }[operation];
    const options = Object.fromEntries(names.map((name) => [name, { ...inBody, ...own }[name]]));
    return {
      description,
      parameters: [
        filter,
        ...names.filter((name) => rows || isQueryOption(name, definition))
          .map((name) => parameterOf([name, { ...inQuery, ...own }[name]])),
      ],
      body: {
        ...objectOf("field" in options ? { field } : {}, {
          ...rows && { key: owners },
          where,
          ...options,
        }),
        ...closed,
      },
      result,
    };
  };
  return {
    list: describe(
      "list",
      `A page of ${items}, by sortable fields or by key.`,
      pageOf(asks, rows?.schema),
    ),
    count: describe("count", `The number of ${items} that match.`, objectOf({ count })),
    countBy: describe(
      "countBy",
      `The number of matching ${items} for each value of a field, the largest first.`,
      objectOf({ counts: arrayOf(objectOf({ value: scalar, count })) }),
    ),
    sum: describe(
      "sum",
      `The sum of a field's numbers over the ${items} that match.`,
      objectOf({ sum: { type: "number" } }),
    ),
  };
}

/** The schema of each option in the body of a POST, and in the query of a GET. */
function optionSchemasOf(
  sortable: readonly string[],
  asks: readonly AskSchemas[],
): Record<"inBody" | "inQuery", Record<(typeof listOperations)[ListOperation][number], Fields>> {
  const common = { limit, after, offset, field, fields, search, partial };
  const direction = { ...text, enum: ["asc", "desc"] };
  const description = "The fields to sort by. Each decides the ties of those before it";
  const orders = sortable.flatMap((name) => [name, `${name}:asc`, `${name}:desc`]);
  const directions = Object.fromEntries(sortable.map((name) => [name, direction]));
  return {
    inBody: {
      ...common,
      orderBy: { type: "object", description, properties: directions, minProperties: 1, ...closed },
      ask: {
        description: "A query for each entity, without its key",
        anyOf: asks.map(({ query }) => query),
      },
    },
    inQuery: {
      ...common,
      orderBy: {
        ...arrayOf({ ...text, enum: orders }),
        description,
        minItems: 1,
        maxItems: sortable.length,
      },
      ask: {
        ...text,
        description: "A query for each entity: its type, or its JSON without the key",
      },
    },
  };
}

function whereSchemaOf(known: readonly string[], sortable: readonly string[]): Fields {
  const bound = stringOrNumber;
  const any = { ...arrayOf(scalar), maxItems: queryLimits.in };
  const ofValues = {
    in: any,
    not: { anyOf: [scalar, { ...objectOf({ in: any }), ...closed }] },
    all: { ...arrayOf(scalar), maxItems: queryLimits.all },
  };
  const operands: Record<ListOperator, Fields> = {
    ...ofValues,
    gt: bound,
    gte: bound,
    lt: bound,
    lte: bound,
    startsWith: text,
  };
  const conditionOf = (hasRanges: boolean) => {
    const properties = hasRanges ? operands : ofValues;
    return { anyOf: [scalar, { type: "object", properties, minProperties: 1, ...closed }] };
  };
  const names = [...known, ...sortable];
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

/** @param row The schema of a row, for a page of rows. */
function pageOf(asks: readonly AskSchemas[], row?: Fields): Fields {
  const index = { type: "object", additionalProperties: { anyOf: [scalar, arrayOf(scalar)] } };
  const answer = { description: 'The answer to "ask"', anyOf: asks.map(({ answer }) => answer) };
  const failed = {
    ...arrayOf(objectOf({ key: text, code: text, why: text })),
    description: 'With "partial": the entities that the page lacks; omitted if it is whole',
  };
  const items = row === undefined
    ? { entities: arrayOf(objectOf({ key: text, index }, asks.length > 0 ? { answer } : {})) }
    : { rows: arrayOf(objectOf({ key: text, id: stringOrNumber, row })) };
  return objectOf(items, {
    failed,
    ...row &&
      {
        cursor: {
          ...text,
          description: 'With a feed: the "after" of a stream that goes on from a first page',
        },
      },
    next: { ...text, description: "Missing on the last page. An earlier one may be short" },
  });
}
