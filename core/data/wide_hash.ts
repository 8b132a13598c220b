// A 128-bit hash of JSON, wide enough to name one of billions of things. Handlers need it at once,
// and the platform's hashes are asynchronous. It guards against accidents, not against an attacker.
//
// Idempotency keys are made from it, so no release may change what it returns.

import type { Json } from "./data.ts";

const tags = { list: 1, object: 2, text: 3, other: 4 };

/** How many rounds mix the state after each word, and before the first and after the last one. */
const rounds = { word: 3, edge: 8 };

/** The hash of a value, as three groups of digits and letters. It ignores the order of fields. */
export function wideHashOf(value: Json): string {
  const words: number[] = [];
  addValue(words, value);
  const [a, b, c, d] = mix(words);
  const wide = (high: number, low: number): string =>
    digitsOf(high >>> 2, 6) + digitsOf((high & 3) << 16 | low, 4);
  return `${digitsOf(a >>> 0, 7)}-${wide(b, d >>> 16)}-${wide(c, d & 0xffff)}`;
}

const digitsOf = (number: number, count: number): string =>
  number.toString(36).padStart(count, "0");

/**
 * Appends a value's words. Each part begins with its kind and length, so no two values give the
 * same words.
 */
function addValue(words: number[], value: Json | undefined): void {
  if (typeof value === "string") return addText(words, tags.text, value);
  if (typeof value !== "object" || value === null) return addText(words, tags.other, `${value}`);
  if (Array.isArray(value)) {
    words.push(value.length << 3 | tags.list);
    for (const item of value) addValue(words, item);
    return;
  }
  const fields = value as Readonly<Record<string, Json | undefined>>;
  const names = Object.keys(fields).filter((name) => fields[name] !== undefined).sort();
  words.push(names.length << 3 | tags.object);
  for (const name of names) {
    addText(words, tags.text, name);
    addValue(words, fields[name]);
  }
}

function addText(words: number[], tag: number, text: string): void {
  words.push(text.length << 3 | tag);
  for (let at = 0; at < text.length; at += 2) {
    const second = at + 1 < text.length ? text.charCodeAt(at + 1) : 0;
    words.push(text.charCodeAt(at) << 16 | second);
  }
}

/** Mixes words into a state of four, by quarter rounds of ChaCha (RFC 8439, section 2.1). */
function mix(words: readonly number[]): [number, number, number, number] {
  let a = 1, b = 2, c = 3, d = 4;
  for (let at = -1; at <= words.length; at++) {
    const isEdge = at < 0 || at === words.length;
    if (!isEdge) a ^= words[at] ?? 0;
    for (let left = isEdge ? rounds.edge : rounds.word; left > 0; left--) {
      d ^= a = a + b | 0;
      d = d << 16 | d >>> 16;
      b ^= c = c + d | 0;
      b = b << 12 | b >>> 20;
      d ^= a = a + b | 0;
      d = d << 8 | d >>> 24;
      b ^= c = c + d | 0;
      b = b << 7 | b >>> 25;
    }
  }
  return [a, b, c, d];
}
