// Where two states differ, in words. A digest says only that they do.

import { type Path, showPath } from "./wording.ts";
import { encodeData, isPlainObject } from "../data/data.ts";

/** The first place at which two states differ, and what each has there. */
export interface StateDifference {
  readonly place: string;
  readonly first: string;
  readonly second: string;
}

const shownLengthMax = 80;

/** The start of a text, if it is longer than this. */
export const clipped = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax)} ...` : text;

/** The parts of a Map, a Set or another object, each with its key or its position. */
export const entriesIn = (value: object): [key: unknown, part: unknown][] =>
  value instanceof Map ? [...value] : Object.entries(value instanceof Set ? [...value] : value);

/** Compares plain data, whatever the order of their keys; undefined if they are equal. */
export function differenceOf(
  first: unknown,
  second: unknown,
  path: Path = [],
): StateDifference | undefined {
  const left = partsOf(first);
  const right = partsOf(second);
  if (left === undefined || right === undefined || left.kind !== right.kind) {
    if (textOf(first) === textOf(second)) return undefined;
    const place = path.length === 0 ? "the state" : showPath(path);
    return { place, first: shown(first), second: shown(second) };
  }
  for (const key of new Set([...left.parts.keys(), ...right.parts.keys()])) {
    const found = differenceOf(left.parts.get(key), right.parts.get(key), [...path, key]);
    if (found !== undefined) return found;
  }
  return undefined;
}

function partsOf(
  data: unknown,
): { kind: string; parts: ReadonlyMap<string | number, unknown> } | undefined {
  if (Array.isArray(data)) return { kind: "array", parts: new Map(data.entries()) };
  // The text of a key tells 1 from "1".
  const keyOf = (key: unknown) =>
    typeof key === "string" && /^[a-z]/i.test(key) ? key : `(${textOf(key)})`;
  if (data instanceof Map) {
    return { kind: "map", parts: new Map(Array.from(data, ([key, part]) => [keyOf(key), part])) };
  }
  if (data instanceof Set) {
    return { kind: "set", parts: new Map(Array.from(data, (part) => [keyOf(part), part])) };
  }
  if (typeof data !== "object" || data === null || !isPlainObject(data)) return undefined;
  return { kind: "object", parts: new Map(Object.entries(data)) };
}

function textOf(data: unknown): string {
  if (data === undefined) return "missing";
  return typeof data === "number" ? String(data) : encodeData(data);
}

const shown = (data: unknown): string => clipped(textOf(data), shownLengthMax);
