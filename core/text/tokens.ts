// Splits JavaScript into tokens, and finds the parts of a function among them.

import jsTokens from "js-tokens";
import { assert } from "../error.ts";

export type Tokens = readonly string[];

/** The pieces of an operator or a number: `?.` has two, and `1.5` has three. */
const piece = /\w+|=>|[!=]==?|\.\.\.|./g;

/**
 * Names, literals and punctuation, without comments. A template is one token, followed by those of
 * its expressions, each in parentheses.
 */
export function tokensOf(source: string): Tokens {
  const tokens: string[] = [];
  /** For each unfinished template: its index in `tokens`, and its offset in `source`. */
  const templates: { readonly at: number; readonly start: number }[] = [];
  let end = 0;
  for (const { type, value } of jsTokens(source)) {
    end += value.length;
    if (type === "Punctuator" || type === "NumericLiteral") {
      tokens.push(...value.match(piece) ?? []);
    } else if (type === "TemplateHead") {
      templates.push({ at: tokens.length, start: end - value.length });
      tokens.push(value, "(");
    } else if (type === "TemplateMiddle") tokens.push(")", "(");
    else if (type === "TemplateTail") {
      const template = templates.pop();
      assert(template !== undefined, "a template's head comes before its tail");
      tokens[template.at] = source.slice(template.start, end);
      tokens.push(")");
    } else if (!/Comment|WhiteSpace|LineTerminator/.test(type)) tokens.push(value);
  }
  return tokens;
}

/** Removes what formatters disagree on: quotes, semicolons, last commas, and the parentheses in `(x) =>`. */
export function withoutFormatting(tokens: Tokens): Tokens {
  const opensParameter = (at: number): boolean =>
    tokens[at] === "(" && tokens[at + 2] === ")" && tokens[at + 3] === "=>";
  return tokens.flatMap((token, at) => {
    if (token === ";" || (token === "," && depthChangeOf(tokens[at + 1]) < 0)) return [];
    if (opensParameter(at) || opensParameter(at - 2)) return [];
    if (!/^["']/.test(token)) return token;
    return `"${token.slice(1, -1).replaceAll(/\\(["'])|\\./g, (all, quote) => quote ?? all)}"`;
  });
}

const depthChangeOf = (token = " "): number =>
  Number("([{".includes(token)) - Number(")]}".includes(token));

/** Where the bracket opens that closes at `end`; `end` itself for any other token. */
export function openerOf(tokens: Tokens, end: number): number {
  let at = end;
  for (let depth = depthChangeOf(tokens[at]); depth < 0 && at > 0;) {
    depth += depthChangeOf(tokens[--at]);
  }
  return at;
}

/** The pieces between the separators that are outside of brackets. None is empty. */
export function splitTokens(tokens: Tokens, separator: string): Tokens[] {
  const pieces: string[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    depth += depthChangeOf(token);
    if (depth === 0 && token === separator) pieces.push([]);
    else pieces.at(-1)?.push(token);
  }
  return pieces.filter((piece) => piece.length > 0);
}

/** Splits a function, a method or an arrow function into its parameter list and its body. */
export function splitFunction(
  tokens: Tokens,
): { readonly parameters: Tokens; readonly body: Tokens } {
  if (tokens[1] === "=>") return { parameters: tokens.slice(0, 1), body: tokens.slice(2) };
  const open = tokens.indexOf("(");
  const close = tokens.findIndex((token, at) => token === ")" && openerOf(tokens, at) === open);
  const body = tokens.slice(close + (tokens[close + 1] === "=>" ? 2 : 1));
  return { parameters: tokens.slice(open + 1, close), body };
}
