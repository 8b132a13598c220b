// Turns the terms of a search into a query of FTS5. A token has no ASCII but letters and digits,
// and is quoted, so no text of a user can be read as syntax.
//
// For a prefix, FTS5 first merges the whole lists of all its tokens, which takes milliseconds for
// one common word. So the tallies expand a prefix, and FTS5 can skip through those lists.

import type { SearchTerm } from "../../../core/text/words.ts";
import type { RunQuery } from "../database.ts";
import { listLayout, tokensOf } from "./tables.ts";

export interface TokenQuery {
  /** Null if no entity matches, and undefined if the tokens would not narrow the search. */
  readonly expression: string | null | undefined;
  /** The terms that an entity may lack even though the expression finds it. */
  readonly unchecked: readonly SearchTerm[];
  /** For each operand of the expression, how many entities it finds at most. */
  readonly counts: readonly number[];
}

const limits = {
  /** The tokens to which a prefix is expanded, and those that are looked up for one term. */
  tokens: 16,
  /** The tokens and the entities of a prefix that FTS5 may merge. */
  mergedTokens: 4096,
  mergedCount: 20_000,
};

const withPrefix = `select value, count from list_tally
  where field = ${listLayout.tokenField} and value >= ?1 and value < ?1 || char(1114111)`;

/** A part of the expression, and how many entities it finds at most; undefined for too many. */
type Operand = readonly [expression: string, countMax: number] | undefined;

export function tokenQueryOf(query: RunQuery, terms: readonly SearchTerm[]): TokenQuery {
  const operands: NonNullable<Operand>[] = [];
  const unchecked: SearchTerm[] = [];
  for (const term of terms) {
    if ("anyOf" in term) {
      const alternatives = term.anyOf.map((each) => tokenQueryOf(query, each))
        .filter(({ expression }) => expression !== null);
      const operand = unionOf(alternatives);
      if (operand !== undefined) operands.push(operand);
      if (alternatives.some((each) => each.unchecked.length > 0)) unchecked.push(term);
      continue;
    }
    const { word, match } = term;
    const { length } = [...word];
    const tokens = tokensOf(match === "part" ? ` ~${word} ` : ` ${word} `, listLayout.tokenLength);
    const own = match === "prefix" || (match === "part" && length === 1)
      ? [prefixOperandOf(query, tokens[0] ?? "")]
      : tokens.filter((token) => match === "whole" || [...token].length > 1)
        .slice(0, limits.tokens).map((token) => tokenOperandOf(query, token));
    const isExact = length < (match === "part" ? 3 : listLayout.tokenLength);
    if (!isExact || own.includes(undefined)) unchecked.push(term);
    operands.push(...own.filter((operand) => operand !== undefined));
  }
  const counts = operands.map(([, count]) => count);
  const expression = operands.map(([expression]) => expression).join(" AND ") || undefined;
  return { expression: counts.includes(0) ? null : expression, unchecked, counts };
}

function unionOf(alternatives: readonly TokenQuery[]): Operand {
  if (alternatives.some(({ expression }) => expression === undefined)) return undefined;
  const count = alternatives.reduce((sum, { counts }) => sum + Math.min(...counts), 0);
  return [`(${alternatives.map(({ expression }) => `(${expression})`).join(" OR ")})`, count];
}

function tokenOperandOf(query: RunQuery, token: string): Operand {
  const sql = `select count from list_tally where field = ${listLayout.tokenField} and value = ?`;
  return [`"${token}"`, Number(query(sql, token)[0]?.[0] ?? 0)];
}

function prefixOperandOf(query: RunQuery, prefix: string): Operand {
  const tallies = query(`${withPrefix} limit ${limits.tokens + 1}`, prefix);
  if (tallies.length <= limits.tokens) {
    const count = tallies.reduce((sum, [, count]) => sum + Number(count), 0);
    return [`(${tallies.map(([token]) => `"${token}"`).join(" OR ")})`, count];
  }
  const sql = `select count(*), total(count) from (${withPrefix} limit ${limits.mergedTokens})`;
  const [tokens = 0, count = 0] = query(sql, prefix)[0] as number[];
  const isFew = tokens < limits.mergedTokens && count <= limits.mergedCount;
  return isFew ? [`"${prefix}"*`, count] : undefined;
}
