// Reads the flags of `ovid entities` that say which entities it lists or counts.

import { quote } from "../../core/text/wording.ts";
import { messageOf } from "../../core/error.ts";
import { queryLimits, validateQuery } from "../../core/messages/list_query.ts";
import type { ListQuery } from "../../core/messages/list_steps.ts";
import {
  parseAsk,
  parseList,
  parseOrdering,
  type TextCondition,
  whereOf,
} from "../../core/messages/list_text.ts";
import { type ParsedArguments, UsageError } from "../shell/command.ts";
import { readPaging } from "./inspector.ts";
import { allOperators, type ListOperator } from "../../core/messages/list_operators.ts";

const signs: Record<ListOperator, string> = {
  in: "=",
  not: "!=",
  all: "&=",
  gt: ">",
  gte: ">=",
  lt: "<",
  lte: "<=",
  startsWith: "^=",
};

export function readEntityQuery(call: ParsedArguments): ListQuery {
  const order = call.value("order-by");
  const asked = call.value("ask");
  const conditions = call.values("where").map(parseCondition);
  const fields = call.value("fields");
  const orderBy = order === undefined
    ? undefined
    : readFlag("order-by", () => parseOrdering(order));
  const query = {
    rows: call.value("rows"),
    where: readFlag("where", () => whereOf(conditions)),
    asText: true,
    search: call.value("search"),
    orderBy,
    fields: fields === undefined ? undefined : parseList(fields),
    ask: asked === undefined ? undefined : readFlag("ask", () => parseAsk(asked)),
    offset: call.integer("offset", 0, queryLimits.offset),
    ...readPaging(call, orderBy),
  };
  const problem = validateQuery({ ...query, type: "ovid.list" });
  if (problem === undefined) return query;
  throw new UsageError(`Cannot use --${problem.why.replace(/^orderBy/, "order-by")}`);
}

/**
 * Explains an empty result if a value has quotes, spaces or the rest of an operator, as in `a==b`.
 */
export function describeStrayCharacters(conditions: readonly string[]): string | undefined {
  for (const [field, , text] of conditions.map(parseCondition)) {
    const bare = text.replace(/^[\s=<>~]+/, "").trimEnd().replace(/^(["'])(.*)\1$/s, "$2");
    if (bare === "" || bare === text) continue;
    return `--where compares ${quote(field)} with ${quote(text)}; did you mean ${quote(bare)}?`;
  }
}

/**
 * Parses one --where. The first `=` ends the operator, so both a field and a value may contain `<`
 * or `>`.
 */
export function parseCondition(text: string): TextCondition {
  const [, field = "", sign = "", value = ""] = /^([^=]+?)([<>^!&]?=)(.*)$/s.exec(text) ??
    /^([^<>=]+)([<>])(.*)$/s.exec(text) ?? [];
  const operator = allOperators.find((each) => signs[each] === sign);
  if (operator !== undefined) return [field, operator, value];
  const expected = "expected FIELD=VALUE, or a comparison in quotes, such as 'at>=100'";
  throw new UsageError(`Cannot use ${quote(text)} for --where, ${expected}`);
}

function readFlag<T>(flag: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new UsageError(`Cannot use --${flag}: ${messageOf(error)}`);
  }
}
