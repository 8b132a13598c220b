// Parses JSON as `JSON.parse` should. In V8 13.6 to 15.0 at least, a key with an escape can come back as another key:
// one with a backslash, which some earlier object had in the same place (nodejs/node#63785). The result then depends on
// what the process has parsed before, so replicas would differ, and so would an agent before and after a restart.

import { assert } from "../error.ts";

/**
 * The value of a text of JSON.
 *
 * @throws {SyntaxError} if it is not JSON.
 */
export const readJson: (text: string) => unknown = makeReadJson(stringEnd);

/** Makes {@linkcode readJson}. It is sent to threads as source code, so it must be self-contained. */
export function makeReadJson(
  stringEnd: (text: string, start: number) => number,
): (text: string) => unknown {
  /** Whether any key in a value has a backslash, as every key that V8 has misread does. */
  function hasBackslashKey(value: unknown): boolean {
    for (const rest = [value]; rest.length > 0;) {
      const part = rest.pop();
      if (typeof part !== "object" || part === null) continue;
      if (Array.isArray(part)) {
        for (const inner of part) if (typeof inner === "object") rest.push(inner);
        continue;
      }
      for (const key in part) {
        if (key.includes("\\")) return true;
        const inner = (part as Record<string, unknown>)[key];
        if (typeof inner === "object") rest.push(inner);
      }
    }
    return false;
  }

  /**
   * Parses valid JSON with numbers in place of its keys, which V8 cannot misread, and then restores
   * the keys.
   */
  function readWithNumberedKeys(text: string): unknown {
    const keys: string[] = [];
    const colon = /\s*:/y;
    let numbered = "";
    let done = 0;
    for (let at = text.indexOf('"'); at >= 0;) {
      const end = colon.lastIndex = stringEnd(text, at) + 1;
      if (colon.test(text)) {
        numbered += `${text.slice(done, at)}"k${keys.push(JSON.parse(text.slice(at, end))) - 1}"`;
        done = end;
      }
      at = text.indexOf('"', end);
    }
    return JSON.parse(numbered + text.slice(done), (_key, value) => {
      if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
      const entries = Object.entries(value);
      return Object.fromEntries(entries.map(([name, part]) => [keys[Number(name.slice(1))], part]));
    });
  }

  return (text) => {
    const value: unknown = JSON.parse(text);
    return text.includes("\\") && hasBackslashKey(value) ? readWithNumberedKeys(text) : value;
  };
}

/** Where the string that begins at `start` has its last quote; the length of the text if it has none. */
export function stringEnd(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}

/** The string with which the text of a JSON array begins. The rest may be long, and is not read. */
export function firstStringOf(text: string): string {
  assert(text.startsWith('["'), "the array begins with a string");
  const literal = text.slice(1, stringEnd(text, 1) + 1);
  return literal.includes("\\") ? JSON.parse(literal) as string : literal.slice(1, -1);
}
