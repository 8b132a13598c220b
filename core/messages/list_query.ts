// What a list or a count asks for: its filter, its order and its page.

import type { AnyMessage } from "../contract/agent.ts";
import { indexLimits, type IndexValue, validateIndexValue } from "../contract/index_fields.ts";
import { isFields } from "../data/data.ts";
import { type Invalid, invalidAt } from "./failure.ts";

/** The most values of `in`, the largest offset, and the most distinct values that `countBy` compares. */
export const queryLimits = { in: 1000, offset: 10_000, distinct: 100_000 } as const;

export const boundOperators = ["gt", "gte", "lt", "lte"] as const;

/** The operators that need a sortable field. */
export const rangeOperators = [...boundOperators, "startsWith"] as const;

/** @internal */
export type RangeBounds<Bound> = { readonly [Operator in "gt" | "gte" | "lt" | "lte"]?: Bound };

/** A value must satisfy all operators. A bound finds only values of its own type. */
export type Operators = RangeBounds<string | number> & {
  readonly in?: readonly IndexValue[];
  readonly startsWith?: string;
};

export type Filter = {
  readonly where?: { readonly [field: string]: IndexValue | Operators | undefined } | undefined;
  /** With this, "7" also stands for 7, for callers that have only text. */
  readonly asText?: boolean | undefined;
};

/** One sortable field, with its direction. */
export type Ordering = { readonly [field: string]: "asc" | "desc" };

const quote = (text: string): string => JSON.stringify(text.slice(0, 100));

/** What is wrong with the options of a list or a count, beginning with the option; undefined if nothing is. */
export function validateQuery(question: AnyMessage): Invalid | undefined {
  const { where = {}, orderBy, offset = 0, after, ask, partial = false, unknownOptions = [] } =
    question;
  const problem = validateWhere(where);
  if (problem !== undefined) return invalidAt("where", problem);
  if (orderBy !== undefined && !isOrdering(orderBy)) {
    return invalidAt("orderBy", 'expected one field with "asc" or "desc", such as { at: "desc" }');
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
  if (!Array.isArray(unknownOptions) || unknownOptions.some((name) => typeof name !== "string")) {
    return invalidAt("unknownOptions", "expected an array of names");
  }
  if (ask === undefined || (isFields(ask) && typeof ask.type === "string")) return undefined;
  return invalidAt("ask", 'expected a query without its key, such as { type: "get" }');
}

function isOrdering(orderBy: unknown): boolean {
  const directions = isFields(orderBy) ? Object.values(orderBy) : [];
  return directions.length === 1 && (directions[0] === "asc" || directions[0] === "desc");
}

function validateWhere(where: unknown): string | undefined {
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
      ? validateOperators(field, wanted)
      : validateIndexValue(field, wanted ?? null);
    if (problem !== undefined) return problem;
  }
}

function validateOperators(field: string, operators: Record<string, unknown>): string | undefined {
  const name = field.slice(0, 100);
  const expected = `expected one of in, ${rangeOperators.join(", ")}`;
  if (Object.keys(operators).length === 0) return `${name} has no operator, ${expected}`;
  for (const [operator, operand] of Object.entries(operators)) {
    if (operator !== "in" && !rangeOperators.some((each) => each === operator)) {
      return `${name} has the operator ${quote(operator)}, ${expected}`;
    }
    const problem = validateOperand(`${name}.${operator}`, operator, operand);
    if (problem !== undefined) return problem;
  }
}

function validateOperand(path: string, operator: string, operand: unknown): string | undefined {
  if (operator === "in") {
    if (!Array.isArray(operand)) return `${path} is not an array`;
    if (operand.length > queryLimits.in) {
      return `${path} has ${operand.length} values, expected at most ${queryLimits.in}`;
    }
    return Array.from(operand, (value) => validateIndexValue(path, value)).find(Boolean);
  }
  const isPrefix = operator === "startsWith";
  if (typeof operand === "string" || (typeof operand === "number" && !isPrefix)) {
    return validateIndexValue(path, operand);
  }
  const found = operand === null || operand === undefined ? operand : `of type ${typeof operand}`;
  return `${path} is ${found}, expected a string${isPrefix ? "" : " or a number"}`;
}
