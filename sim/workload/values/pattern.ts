// Draws a text for a regular expression. Lookarounds and back references are ignored, so the caller
// must check the text.

import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { unlessThrown } from "../../../core/error.ts";

const token =
  /\[(?:\\.|[^\]\\])*\]|\\[pPu]\{[^}]*\}|\\u\w{4}|\\x\w{2}|\\.|\((?:\?(?:<?[=!]|:|<\w+>))?|(?:[*+?]|\{\d+,?\d*\})\??|./gsu;

const printable = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index));

/** How many repetitions a quantifier gets at most, beyond its minimum. */
const extraMax = 4;

type Part = (random: Random) => string;

export function textMatching(pattern: string, random: Random): string {
  return readGroup(Array.from(pattern.match(token) ?? []).reverse())(random);
}

/** Parses a group, by popping its tokens from `rest`, which holds the tokens in reverse order. */
function readGroup(rest: string[]): Part {
  let parts: Part[] = [];
  const choices = [parts];
  for (let next = rest.pop(); next !== undefined && next !== ")"; next = rest.pop()) {
    if (next === "|") choices.push(parts = []);
    else if (/^([*+?]|\{\d)/.test(next)) parts.push(repeated(parts.pop(), next));
    else if (next.startsWith("(")) {
      const group = readGroup(rest);
      if (!/[=!]$/.test(next)) parts.push(group);
    } else if (!/^([$^]|\\[bB])$/.test(next)) parts.push(characterOf(next));
  }
  return (random) => (pick(random, choices) ?? []).map((part) => part(random)).join("");
}

function repeated(part: Part | undefined, quantifier: string): Part {
  const [, from, comma, to] = /^\{(\d+)(,?)(\d*)/.exec(quantifier) ?? [];
  const least = Number(from ?? quantifier.startsWith("+"));
  const most = quantifier.startsWith("?") ? 1 : comma === "" ? least : Number(to || Infinity);
  return (random) => {
    const length = randomInteger(random, least, Math.min(most, least + extraMax));
    return Array.from({ length }, () => part?.(random)).join("");
  };
}

function characterOf(atom: string): Part {
  if (!/^[[\\.]/.test(atom)) return () => atom;
  const expression = unlessThrown(() => new RegExp(atom, /\\[pPu]\{/.test(atom) ? "u" : ""));
  if (expression === undefined) return () => ""; // The schema library has another regex dialect.
  const all = [...printable, ...atom].filter((each) => expression.test(each));
  return (random) => pick(random, all) ?? "";
}
