// Draws a text for a regular expression. Lookarounds and back references are ignored, so the caller
// must check the text. A library parses the expression, but none draws well enough: randexp knows
// neither `\p{L}` nor a lookbehind, and repeats up to any stated maximum; fast-check refuses
// lookarounds and `\b`.

import { type AST, RegExpParser } from "@eslint-community/regexpp";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { unlessThrown } from "../../../core/error.ts";

const printable = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index));

/** How many repetitions a quantifier gets at most, beyond its minimum. */
const extraMax = 4;

/** A JSON Schema has no flags, so only its escapes show that a pattern needs the flag `u`. */
const needsUnicode = (source: string): boolean => /\\[pPu]\{/.test(source);

/** Returns an empty text for a pattern in another dialect than JavaScript's. */
export function textMatching(source: string, random: Random): string {
  const flags = { unicode: needsUnicode(source) };
  const pattern = unlessThrown(() =>
    new RegExpParser().parsePattern(source, 0, source.length, flags)
  );
  return pattern === undefined ? "" : draw(pattern, random);
}

function draw(node: AST.Pattern | AST.Element, random: Random): string {
  if (node.type === "Assertion" || node.type === "Backreference") return "";
  if (node.type === "Quantifier") {
    const length = randomInteger(random, node.min, Math.min(node.max, node.min + extraMax));
    return Array.from({ length }, () => draw(node.element, random)).join("");
  }
  if ("alternatives" in node) {
    const elements = pick(random, node.alternatives)?.elements ?? [];
    return elements.map((element) => draw(element, random)).join("");
  }
  if (!/^[[\\.]/.test(node.raw)) return node.raw;
  // A class, an escape or a dot. Beyond ASCII, only the characters that it names are tried.
  const expression = unlessThrown(() => new RegExp(node.raw, needsUnicode(node.raw) ? "u" : ""));
  return pick(random, [...printable, ...node.raw].filter((each) => expression?.test(each))) ?? "";
}
