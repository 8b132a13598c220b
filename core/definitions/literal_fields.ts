// Reads the names of an index's fields from its source, for the checks that run when an agent is
// defined. They cannot wait for a parser to load.

import { openerOf, splitFunction, splitTokens, tokensOf } from "../text/tokens.ts";

/** All fields that the source of an `index` can return; undefined unless it returns one object literal that names them all. */
export function literalFieldsOf(source: string): string[] | undefined {
  const { body } = splitFunction(tokensOf(source));
  const end = body.length - (body.at(-2) === ";" ? 3 : 2);
  const start = body[end] === "}" ? openerOf(body, end) : 0;
  const isOnlyResult = body[0] === "("
    ? start === 1
    : start > 0 && body.indexOf("return") === start - 1;
  if (!isOnlyResult) return undefined;
  const properties = splitTokens(body.slice(start + 1, end), ",");
  if (properties.some(([, colon = ":"]) => colon !== ":")) return undefined;
  const names = properties.map(([name = ""]) => /^["']/.test(name) ? name.slice(1, -1) : name);
  return [...new Set(names)];
}
