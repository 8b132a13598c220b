// The options of a list as text, for URLs, the command line and the page of `ovid watch`. The caller sets `asText`, and
// validates the result as it would any other question.

import type { AnyMessage } from "../contract/agent.ts";
import { messageOf } from "../error.ts";
import type { Ordering } from "./list_query.ts";
import {
  isValueOperator,
  type ListOperator,
  type OperatorOfKind,
  type Operators,
} from "./list_operators.ts";

/** The field must have one of the values of its `in`, none of its `not`, and each of its `all`. */
export type TextCondition = readonly [field: string, operator: ListOperator, value: string];

/** @throws {SyntaxError} if a field has the same bound twice. */
export function whereOf(conditions: readonly TextCondition[]): Record<string, string | Operators> {
  const fields = Map.groupBy(conditions, ([field]) => field);
  if (fields.has("__proto__")) throw new SyntaxError("no field can be named __proto__");
  return Object.fromEntries(Array.from(fields, ([field, own]) => [field, operatorsOf(own)]));
}

function operatorsOf(conditions: readonly TextCondition[]): string | Operators {
  const bounds = new Map<string, string>();
  for (const [field, operator, value] of conditions) {
    if (operator === "in" && conditions.length === 1) return value;
    if (bounds.has(operator)) {
      const name = JSON.stringify(field.slice(0, 100));
      throw new SyntaxError(`${name} has the same comparison twice, expected one bound`);
    }
    if (!isValueOperator(operator)) bounds.set(operator, value);
  }
  const valuesOf = (wanted: ListOperator) => [
    ...new Set(conditions.flatMap(([, operator, value]) => operator === wanted ? [value] : [])),
  ];
  const values: Record<OperatorOfKind<"values">, string[]> = {
    in: valuesOf("in"),
    not: valuesOf("not"),
    all: valuesOf("all"),
  };
  return {
    ...values.in.length > 0 && { in: values.in },
    ...values.not.length > 0 && { not: { in: values.not } },
    ...values.all.length > 0 && { all: values.all },
    ...Object.fromEntries(bounds),
  };
}

/** Reads a list with commas between its items. An empty text has none. */
export const parseList = (text: string): string[] => text === "" ? [] : text.split(",");

/** Reads `FIELD`, `FIELD:asc` or `FIELD:desc`. */
export function parseOrder(text: string): readonly [field: string, direction: Ordering[string]] {
  return [text.replace(/:(asc|desc)$/, ""), text.endsWith(":desc") ? "desc" : "asc"];
}

/**
 * Reads a list of orders, such as `priority:desc,name`.
 *
 * @throws {SyntaxError} if it has a field twice.
 */
export function parseOrdering(text: string): Ordering {
  const orders = parseList(text).map(parseOrder);
  const names = orders.map(([field]) => field);
  const twice = names.find((field, at) => names.indexOf(field) < at);
  if (twice === undefined) return Object.fromEntries(orders);
  const name = JSON.stringify(twice.slice(0, 100));
  throw new SyntaxError(`the order has ${name} twice, expected each field once`);
}

/**
 * Reads the type of a query, or a whole query as JSON.
 *
 * @throws {SyntaxError} if the JSON is invalid.
 */
export function parseAsk(text: string): AnyMessage {
  try {
    return /^\s*\{/.test(text) ? JSON.parse(text) : { type: text };
  } catch (error) {
    throw new SyntaxError(`the query to ask is not valid JSON: ${messageOf(error)}`);
  }
}
