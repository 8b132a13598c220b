// Guesses texts and numbers from the hints of a schema. The caller lets the schema judge them.

import { pick, type Random, randomInteger } from "../../../core/random.ts";
import type { Hints } from "./hints.ts";
import { textMatching } from "./pattern.ts";
import type { Scalar } from "./scalars.ts";

/** How many texts are tested against the patterns for one guess. */
const textsMax = 20;

const lengthMax = 1000;

/** Texts of kinds that people often ask for. */
const commonTexts = (key: number): string[] => [
  `key${key}`,
  `${key}`,
  `key${key}@example.com`,
  `https://example.com/key${key}`,
  `key${key}.example.com`,
  `Key${key}-secret!`,
  `+1202555${String(key).padStart(4, "0")}`,
  `192.0.2.${key}`,
  `${key}.5`,
  `key${key},key${key + 1}`,
  `{"key":${key}}`,
  `[${key}]`,
  `k${String.fromCharCode(97 + key % 26)}y`,
  key % 2 === 0 ? "true" : "false",
];

/** @param key A number that makes the guesses for different keys differ. */
export function guess(hints: Hints, key: number, random: Random): Scalar {
  if (random() < 0.15) return guessNumber(hints, key, random);
  if (random() < 0.15) return String(guessNumber(hints, key, random));
  const patterns = [...hints.patterns.values()];
  for (let turn = 1;; turn++) {
    const text = guessText(hints, key, random);
    if (turn === textsMax || patterns.every((each) => each.test(text))) return text;
  }
}

function guessNumber({ numbers }: Hints, key: number, random: Random): number {
  const near = pick(random, [...numbers]) ?? 0;
  const far = pick(random, [...numbers]) ?? 0;
  const between = near + (far - near) * random();
  const all = [key, -key, near, near + key, near - key, near * key, between, Math.round(between)];
  // Adding 0 turns -0, which JSON lacks, into 0.
  return (pick(random, [...all, far * (Math.ceil(near / (far || 1)) + key)]) ?? 0) + 0;
}

/** Starts from a text that may meet one of the hints, and edits it to meet the others. */
function guessText(hints: Hints, key: number, random: Random): string {
  const patterns = [...hints.patterns.values()];
  const words = [...hints.words];
  const lengths = [...hints.numbers].filter((each) => each > 0 && each <= lengthMax);
  const first = pick(random, patterns);
  let text = first !== undefined && random() < 0.6
    ? textMatching(first.source, random)
    : pick(random, words.length > 0 && random() < 0.3 ? words : commonTexts(key)) ?? "";
  const length = pick(random, lengths);
  if (length !== undefined && random() < 0.5) text = resized(text, length, random);
  for (const pattern of patterns) {
    const demands = [pattern.source, ...lookaheadsIn(pattern.source)];
    for (const source of demands.length > 1 ? demands.slice(1) : demands) {
      if (pattern.test(text)) break;
      text = combined(text, textMatching(source.replaceAll(/(?<!\\)\.\*\??/g, ""), random), random);
    }
  }
  for (const word of words) {
    if (!text.includes(word) && random() < 0.8) text = combined(text, word, random);
  }
  if (length !== undefined && random() < 0.5) text = resized(text, length, random);
  return pick(random, [text, text, text, text.toLowerCase(), text.toUpperCase()]) ?? text;
}

/** The patterns inside the lookaheads `(?=...)` of a pattern, except those with groups. */
const lookaheadsIn = (source: string): string[] =>
  Array.from(
    source.matchAll(/\(\?=((?:\\.|\[(?:\\.|[^\]\\])*\]|[^()\\[])*)\)/g),
    ([, inner = ""]) => inner,
  );

/** Puts `part` into a text at a random place, by inserting or by overwriting. */
function combined(text: string, part: string, random: Random): string {
  const at = randomInteger(random, 0, text.length);
  // Also try replacing the end from the part's first character: `@corp.com` for `@example.com`.
  const from = text.lastIndexOf(part.charAt(0));
  return pick(random, [
    part + text,
    text + part,
    part + text.slice(part.length),
    text.slice(0, Math.max(0, text.length - part.length)) + part,
    text.slice(0, at) + part + text.slice(at),
    text.slice(0, at) + part + text.slice(at + part.length),
    from < 0 ? part + text.slice(at) : text.slice(0, from) + part,
  ]) ?? text;
}

/** Brings a text to `length`, by repeating or dropping characters at one random place. */
function resized(text: string, length: number, random: Random): string {
  const at = randomInteger(random, 0, Math.min(text.length, length));
  const rest = text.slice(at + Math.max(0, text.length - length));
  return text.slice(0, at).padEnd(length - rest.length, text.charAt(at) || text.at(-1)) + rest;
}
