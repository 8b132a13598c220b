// JSON as callers write it for a gateway or `ovid send`. A mistake is described in our own words, since those of
// `JSON.parse` differ between runtimes, and often lack the place.

import { visit } from "jsonc-parser";
import { messageDepthMax } from "./data/data.ts";
import { readJson } from "./data/json.ts";
import { fieldsOf } from "./data/record.ts";
import { inexactKey, isInexactKey } from "./contract/entity_key.ts";
import { withoutByteOrderMark } from "./text/byte_order_mark.ts";

/** @throws {SyntaxError} with the line and the column of the first mistake. */
export function readJsonInput(given: string): unknown {
  const text = withoutByteOrderMark(given);
  try {
    return readJson(text);
  } catch (error) {
    throwFirstMistake(text);
    throw error;
  }
}

function throwFirstMistake(text: string): void {
  const refuse = (found: string, line: number, column: number): never => {
    throw new SyntaxError(`${found} at line ${line + 1}, column ${column + 1}`);
  };
  let depth = 0;
  // The parser is recursive.
  const enter = (_offset: number, _length: number, line: number, column: number): void => {
    if (++depth > messageDepthMax) refuse(`more than ${messageDepthMax} levels`, line, column);
  };
  visit(text, {
    onObjectBegin: enter,
    onArrayBegin: enter,
    onObjectEnd: () => depth--,
    onArrayEnd: () => depth--,
    onError(_code, offset, length, line, column) {
      const token = text.slice(offset, offset + Math.min(length, 40));
      refuse(`unexpected ${token === "" ? "end" : JSON.stringify(token)}`, line, column);
    },
  }, { disallowComments: true });
}

/**
 * Why the number in the field `keyedBy` is no key; undefined if it is one, or is no number. Only the text shows that
 * 1.00000000000000001 has been rounded.
 *
 * @param message What {@linkcode readJsonInput} has made of the text.
 */
export function validateWrittenKey(
  text: string,
  message: unknown,
  keyedBy: string,
): string | undefined {
  const key = fieldsOf(message)[keyedBy];
  if (typeof key !== "number") return undefined;
  // A double holds any 15 digits, unless the exponent is extreme.
  const isRounded = /[\d.]{16}|e-\d{3}/i.test(text) &&
    digitsOf(sourceOf(text, keyedBy)) !== digitsOf(String(key));
  return isRounded || isInexactKey(key) ? `${keyedBy}: ${inexactKey}` : undefined;
}

function sourceOf(text: string, field: string): string {
  const keepSource = (_name: string, value: unknown, context?: { readonly source?: string }) =>
    context?.source ?? value;
  return String(fieldsOf(JSON.parse(withoutByteOrderMark(text), keepSource))[field]);
}

/** The significant digits of a number. */
function digitsOf(number: string): string {
  return /[1-9](\d*[1-9])?/.exec(number.replace(/e.*|\./gi, ""))?.[0] ?? "";
}
