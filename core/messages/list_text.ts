// The options of a list as text, for URLs, the command line and the page of `ovid watch`. The caller sets `asText`, and
// validates the result as it would any other question.

import type { AnyMessage } from "../contract/agent.ts";
import { messageOf } from "../error.ts";
import { type Operators, type Ordering, rangeOperators } from "./list_query.ts";

export const textOperators = ["in", ...rangeOperators] as const;

/** With `in`, the value is one of those that the field may have. */
export type TextCondition = readonly [field: string, operator: keyof Operators, value: string];

/** @throws {SyntaxError} if a field has the same bound twice. */
export function whereOf(conditions: readonly TextCondition[]): Record<string, string | Operators> {
  const fields = Map.groupBy(conditions, ([field]) => field);
  if (fields.has("__proto__")) throw new SyntaxError("no field can be named __proto__");
  return Object.fromEntries(Array.from(fields, ([field, own]) => [field, operatorsOf(own)]));
}

function operatorsOf(conditions: readonly TextCondition[]): string | Operators {
  const values = new Set<string>();
  const bounds = new Map<string, string>();
  for (const [field, operator, value] of conditions) {
    if (operator === "in" && conditions.length === 1) return value;
    if (bounds.has(operator)) {
      const name = JSON.stringify(field.slice(0, 100));
      throw new SyntaxError(`${name} has the same comparison twice, expected one bound`);
    }
    if (operator === "in") values.add(value);
    else bounds.set(operator, value);
  }
  return { ...values.size > 0 && { in: [...values] }, ...Object.fromEntries(bounds) };
}

/** Reads `FIELD`, `FIELD:asc` or `FIELD:desc`. */
export function parseOrdering(text: string): Ordering {
  return { [text.replace(/:(asc|desc)$/, "")]: text.endsWith(":desc") ? "desc" : "asc" };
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
