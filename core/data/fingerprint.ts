// A 128-bit hash of JSON, wide enough to name one of billions of things. Handlers need it at once,
// and the platform's hashes are asynchronous. It guards against accidents, not against an attacker.
//
// Idempotency keys are made from it, so no release may change what it returns.

import type { Json } from "./data.ts";

const tags = { list: 1, object: 2, text: 3, other: 4 };

/** The hash of a value, as three groups of digits and letters. It ignores the order of fields. */
export function fingerprintOf(value: Json): string {
  const state = Int32Array.of(1, 2, 3, 4);
  stir(state, 8);
  addValue(state, value);
  stir(state, 8);
  const [a = 0, b = 0, c = 0, d = 0] = state;
  const wide = (high: number, low: number): string =>
    digitsOf(high >>> 2, 6) + digitsOf((high & 3) << 16 | low, 4);
  return `${digitsOf(a >>> 0, 7)}-${wide(b, d >>> 16)}-${wide(c, d & 0xffff)}`;
}

const digitsOf = (number: number, count: number): string =>
  number.toString(36).padStart(count, "0");

/** Each part begins with its kind and length, so no two values add the same words. */
function addValue(state: Int32Array, value: Json | undefined): void {
  if (typeof value === "string") return addText(state, tags.text, value);
  if (typeof value !== "object" || value === null) return addText(state, tags.other, `${value}`);
  if (Array.isArray(value)) {
    addWord(state, value.length << 3 | tags.list);
    for (const item of value) addValue(state, item);
    return;
  }
  const fields = value as Readonly<Record<string, Json | undefined>>;
  const names = Object.keys(fields).filter((name) => fields[name] !== undefined).sort();
  addWord(state, names.length << 3 | tags.object);
  for (const name of names) {
    addText(state, tags.text, name);
    addValue(state, fields[name]);
  }
}

function addText(state: Int32Array, tag: number, text: string): void {
  addWord(state, text.length << 3 | tag);
  for (let at = 0; at < text.length; at += 2) {
    const second = at + 1 < text.length ? text.charCodeAt(at + 1) : 0;
    addWord(state, text.charCodeAt(at) << 16 | second);
  }
}

function addWord(state: Int32Array, word: number): void {
  state[0] = (state[0] ?? 0) ^ word;
  stir(state, 3);
}

const rotate = (word: number, bits: number): number => word << bits | word >>> 32 - bits;

/** Permutes the state by quarter rounds of ChaCha (RFC 8439, section 2.1). */
function stir(state: Int32Array, rounds: number): void {
  let a = state[0] ?? 0, b = state[1] ?? 0, c = state[2] ?? 0, d = state[3] ?? 0;
  for (let round = 0; round < rounds; round++) {
    d = rotate(d ^ (a = a + b | 0), 16);
    b = rotate(b ^ (c = c + d | 0), 12);
    d = rotate(d ^ (a = a + b | 0), 8);
    b = rotate(b ^ (c = c + d | 0), 7);
  }
  state[0] = a;
  state[1] = b;
  state[2] = c;
  state[3] = d;
}
