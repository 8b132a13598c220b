// The messages of Maelstrom's protocol: a JSON object on each line, with a sender, a receiver and a
// body.

import type { Json } from "../../core/data/data.ts";
import { quote, show } from "../../core/text/wording.ts";
import { isObject, type JsonObject } from "../../sim/checker/history.ts";
import { inKeyOrder } from "../../sim/checker/known_models.ts";

/** The body of a message. Between nodes, it may be any object. */
export type MaelstromBody = JsonObject;

export interface MaelstromMessage {
  /** A serial number that the network assigns. Nodes receive it, but need not send one. */
  readonly id?: number;
  readonly src: string;
  readonly dest: string;
  readonly body: MaelstromBody;
}

/**
 * Reads a line that a node has printed.
 *
 * @throws {SyntaxError} if it is not a message, with what the node did, as in
 * `printed "hello", which is not JSON`.
 */
export function parseMessage(line: string): MaelstromMessage {
  let value: Json;
  try {
    value = parseExactly(line, (digits) => JSON.rawJSON(digits));
  } catch {
    const hint = "standard output is for messages, standard error for logs";
    throw new SyntaxError(`printed ${quote(line)}, which is not JSON: ${hint}`);
  }
  if (!isObject(value)) throw new SyntaxError(`printed ${quote(line)}, expected a JSON object`);
  const { src, dest, body = null } = value;
  for (const [name, id] of Object.entries({ src, dest })) {
    if (typeof id !== "string") {
      throw new SyntaxError(`printed ${quote(line)}: ${name} is ${show(id)}, expected an id`);
    }
  }
  if (!isObject(body)) {
    throw new SyntaxError(`printed ${quote(line)}: body is ${show(body)}, expected an object`);
  }
  return { src: String(src), dest: String(dest), body };
}

/**
 * A copy of a body with integers beyond 2^53 as strings, so that rounding cannot make two of them
 * equal.
 */
export function readableBody(body: MaelstromBody): MaelstromBody {
  const value = parseExactly(JSON.stringify(body), String);
  return isObject(value) ? value : body;
}

/** A text that is the same for equal values, whatever the order of their keys. */
export function identityOf(value: Json): string {
  return JSON.stringify(inKeyOrder(value));
}

/** Parses JSON, and hands the digits of each whole number that a double cannot hold to `keep`. */
function parseExactly(text: string, keep: (digits: string) => unknown): Json {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const value: unknown = JSON.parse(text, (_key, value, { source = "" }) => {
    const isRounded = typeof value === "number" && Number.isInteger(value) &&
      !Number.isSafeInteger(value);
    return isRounded && /^-?\d+$/.test(source) ? keep(source) : value;
  });
  return value as Json;
}

/**
 * Whether an error with this code says that the operation certainly did not happen, and never will.
 */
export function isDefinite(code: Json | undefined): boolean {
  return typeof code === "number" && definiteCodes.has(code);
}

/** Maelstrom's error codes, by name. */
export const errorCodes = {
  notSupported: 10,
  keyDoesNotExist: 20,
  preconditionFailed: 22,
} as const;

/**
 * The codes of definite errors: node not found, not supported, temporarily unavailable, malformed
 * request, abort, key does not exist, key already exists, precondition failed, transaction
 * conflict.
 */
const definiteCodes: ReadonlySet<number> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);
