// The text of an entity that a list can search, as the option `search` of an agent gives it.

import { callPure } from "../pure_code.ts";
import { pureCall, withinLimit } from "./time_limit.ts";

/**
 * What `search` returns for an entity. The strings of an array are searched together.
 *
 * @internal
 */
export type SearchText = string | readonly (string | null | undefined)[];

/** The name under which the index tracks the text like a field. */
export const searchField = "(search)";

/** The most characters of one entity's text. */
export const searchLengthMax = 8_000_000;

/** What `search` needs of a definition. */
interface SearchedAgent {
  readonly type?: string;
  search?(durable: unknown): SearchText;
}

/**
 * The text of an entity, with a line feed between the strings of an array; empty without `search`.
 *
 * @throws {Error} if `search` throws for this state, or returns no text that an index can hold.
 */
export function searchTextOf(agent: SearchedAgent, durable: unknown, key?: string): string {
  const text = checkSearch(agent, durable, key);
  return typeof text === "string"
    ? text
    : text.filter((each) => typeof each === "string").join("\n");
}

/** Calls `search` and throws as {@linkcode searchTextOf} does, but returns the strings without joining them. */
export function checkSearch(agent: SearchedAgent, durable: unknown, key?: string): SearchText {
  if (agent.search === undefined) return "";
  const text = withinLimit(
    agent,
    pureCall("search", key),
    () => agent.search ? callPure("search", agent.search, agent, durable) : "",
  );
  const problem = validateText(text);
  if (problem === undefined) return text;
  throw new TypeError(`Cannot use the result of search(): ${problem}`);
}

function validateText(text: unknown): string | undefined {
  if (typeof text === "string") return validateLength(text.length);
  if (!Array.isArray(text)) {
    return `found ${kindOf(text)}, expected a string or an array of strings`;
  }
  // Every string but the first follows a line feed.
  let length = -1;
  for (let at = 0; at < text.length; at++) {
    const each: unknown = text[at];
    if (typeof each === "string") length += each.length + 1;
    else if (each !== null && each !== undefined) {
      return `element ${at} is ${kindOf(each)}, expected a string, null or undefined`;
    }
  }
  return validateLength(length);
}

function validateLength(length: number): string | undefined {
  if (length <= searchLengthMax) return undefined;
  return `it has ${length} characters, expected at most ${searchLengthMax}. Return only a part of the text`;
}

function kindOf(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (value instanceof Promise) return "a promise";
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}
