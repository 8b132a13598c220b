// What a list or a count asks for: its filter, its order and its page.

import type { AnyMessage } from "../contract/agent.ts";
import { indexLimits, type IndexValue, validateIndexValue } from "../contract/index_fields.ts";
import { type Fields, isFields } from "../data/data.ts";
import { type Invalid, invalidAt } from "./failure.ts";
import { entityKeyOf } from "../contract/entity_key.ts";
import { mapValues } from "../data/record.ts";
import {
  allOperators,
  isOperator,
  type ListOperator,
  type Operators,
  operatorTable,
  type RangeOperator,
} from "./list_operators.ts";

export const queryLimits = {
  /** The most values of `in`, and of `all`. */
  in: 1000,
  all: 32,
  /** The most characters of `search`, and its most distinct words. The host counts the words. */
  searchLength: 1000,
  searchWords: 32,
  offset: 10_000,
  /** The most distinct values that `countBy` compares. */
  distinct: 100_000,
} as const;

export type Filter = {
  /** A collection, whose rows are wanted in place of the entities. The field `key` then names their entities. */
  readonly rows?: string | undefined;
  readonly where?: { readonly [field: string]: IndexValue | Operators | undefined } | undefined;
  /** Words that the text of an entity must all have. The last one is a prefix. */
  readonly search?: string | undefined;
  /** Set by callers that have only text, such as a URL. "7" then also matches the number 7. */
  readonly asText?: boolean | undefined;
};

/** Sortable fields with their directions. The order of the keys matters: the first one decides first. */
export type Ordering = { readonly [field: string]: "asc" | "desc" };

const quote = (text: string): string => JSON.stringify(text.slice(0, 100));

const validators = [
  [
    "rows",
    (rows: unknown) => typeof rows === "string" ? undefined : "expected a collection's name",
  ],
  ["where", validateWhere],
  ["search", validateSearch],
  ["orderBy", validateOrdering],
  ["fields", validateFields],
] as const;

/** What is wrong with the options of a list or a count, beginning with the option; undefined if nothing is. */
export function validateQuery(question: AnyMessage): Invalid | undefined {
  const { offset = 0, after, ask, partial = false } = question;
  for (const [option, validate] of validators) {
    const problem = question[option] === undefined
      ? undefined
      : validate(question[option], question.asText === true);
    if (problem !== undefined) return invalidAt(option, problem);
  }
  const ofEntities = ["ask", "fields", "prefix", "failing"].find((option) => question[option]);
  if (question.rows !== undefined && ofEntities !== undefined) {
    return invalidAt(ofEntities, 'it is for entities, so leave it out of a list with "rows"');
  }
  if (!Number.isInteger(offset) || Number(offset) < 0 || Number(offset) > queryLimits.offset) {
    return invalidAt(
      "offset",
      `expected a whole number from 0 to ${queryLimits.offset}; use "after" to go further`,
    );
  }
  if (offset !== 0 && after !== undefined) {
    return invalidAt("offset", 'give either "offset" or "after"');
  }
  if (typeof partial !== "boolean") return invalidAt("partial", "expected true or false");
  if (ask === undefined || (isFields(ask) && typeof ask.type === "string")) return undefined;
  return invalidAt("ask", 'expected a query without its key, such as { type: "get" }');
}

/** The options of a list of rows, with `key` as a condition in `where`. A string says what is wrong with `key`. */
export function withKeyCondition(
  options: Readonly<Fields>,
  rows: unknown,
): Readonly<Fields> | string {
  if (!("key" in options)) return rows === undefined ? options : withTextKeys(options);
  const { key, ...others } = options;
  const { where = {} } = others;
  if (!isFields(where)) return others;
  if ("key" in where) return 'give it either here or in "where"';
  const keys = isFields(key) && Object.keys(key).join() === "in" ? key.in : [key];
  const texts = Array.isArray(keys) ? Array.from(keys, entityKeyOf) : [undefined];
  // A key that is undefined by mistake must not stand for all entities.
  if (!texts.includes(undefined)) return { ...others, where: { ...where, key: { in: texts } } };
  return "expected the key of an entity, or { in: [...] }. Leave it out for all entities";
}

/** Makes a number in `where.key` name its entity, whose key is a string. */
function withTextKeys(options: Readonly<Fields>): Readonly<Fields> {
  const { where } = options;
  if (!isFields(where) || where.key === undefined) return options;
  const textOf = (value: unknown): unknown =>
    Array.isArray(value)
      ? value.map(textOf)
      : isFields(value)
      ? mapValues(value, textOf)
      : entityKeyOf(value) ?? value;
  return { ...options, where: { ...where, key: textOf(where.key) } };
}

function validateSearch(search: unknown): string | undefined {
  if (typeof search !== "string") return "expected a string";
  if (search.length <= queryLimits.searchLength) return undefined;
  return `it has ${search.length} characters, expected at most ${queryLimits.searchLength}`;
}

function validateOrdering(orderBy: unknown): string | undefined {
  const orders = isFields(orderBy) ? Object.entries(orderBy) : [];
  if (orders.length === 0 || orders.some(([, way]) => way !== "asc" && way !== "desc")) {
    return 'expected fields with "asc" or "desc", such as { at: "desc" }';
  }
  if (orders.length > indexLimits.sortable) {
    return `it has ${orders.length} fields, expected at most ${indexLimits.sortable}`;
  }
  const [integer] = orders.find(([field]) => /^(0|[1-9]\d*)$/.test(field)) ?? [];
  if (integer === undefined || orders.length === 1) return undefined;
  return `the field ${quote(integer)} cannot be one of several, since JavaScript reorders ` +
    "keys that are integers; rename it in the index";
}

function validateFields(fields: unknown): string | undefined {
  const isName = (name: unknown) => typeof name === "string" && name.length <= indexLimits.length;
  if (!Array.isArray(fields) || !Array.from(fields).every(isName)) {
    return 'expected an array of names, such as ["status"]';
  }
  if (fields.length <= indexLimits.fields) return undefined;
  return `it has ${fields.length} names, expected at most ${indexLimits.fields}`;
}

function validateWhere(where: unknown, asText: boolean): string | undefined {
  if (!isFields(where)) return "found no object, expected one such as { status }";
  const conditions = Object.entries(where);
  if (conditions.length > indexLimits.fields) {
    return `it has more than ${indexLimits.fields} fields`;
  }
  for (const [field, wanted] of conditions) {
    if (Array.isArray(wanted)) {
      return `${field.slice(0, 100)} is an array, expected one value or { in: [...] }`;
    }
    const problem = isFields(wanted)
      ? validateOperators(field, wanted, asText)
      : validateIndexValue(field, wanted ?? null);
    if (problem !== undefined) return problem;
  }
}

function validateOperators(
  field: string,
  operators: Record<string, unknown>,
  asText: boolean,
): string | undefined {
  const name = field.slice(0, 100);
  const expected = `expected one of ${allOperators.join(", ")}`;
  if (Object.keys(operators).length === 0) return `${name} has no operator, ${expected}`;
  for (const [operator, operand] of Object.entries(operators)) {
    if (!isOperator(operator)) {
      return `${name} has the operator ${quote(operator)}, ${expected}`;
    }
    const problem = operator === "not"
      ? validateNegated(`${name}.not`, operand, asText)
      : validateOperand(`${name}.${operator}`, operator, operand);
    if (problem !== undefined) return problem;
  }
}

function validateOperand(
  path: string,
  operator: Exclude<ListOperator, "not">,
  operand: unknown,
): string | undefined {
  if (operator === "in" || operator === "all") {
    if (!Array.isArray(operand)) return `${path} is not an array`;
    if (operand.length > queryLimits[operator]) {
      return `${path} has ${operand.length} values, expected at most ${queryLimits[operator]}`;
    }
    return Array.from(operand, (value) => validateIndexValue(path, value)).find(Boolean);
  }
  const isPrefix = operatorTable[operator satisfies RangeOperator].kind === "prefix";
  if (typeof operand === "string" || (typeof operand === "number" && !isPrefix)) {
    return validateIndexValue(path, operand);
  }
  const found = operand === null || operand === undefined ? operand : `of type ${typeof operand}`;
  return `${path} is ${found}, expected a string${isPrefix ? "" : " or a number"}`;
}

function validateNegated(path: string, operand: unknown, asText: boolean): string | undefined {
  if (typeof operand !== "object" || operand === null) return validateIndexValue(path, operand);
  if (isFields(operand) && Object.keys(operand).join() === "in") {
    return validateOperand(`${path}.in`, "in", operand.in);
  }
  if (asText && isFields(operand) && Object.keys(operand).sort().join() === "gte,lt") {
    return validateOperand(`${path}.gte`, "gte", operand.gte) ??
      validateOperand(`${path}.lt`, "lt", operand.lt);
  }
  const found = Array.isArray(operand) ? "an array" : "another object";
  return `${path} is ${found}, expected one value or { in: [...] }`;
}
