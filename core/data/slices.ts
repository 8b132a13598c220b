// Encodes plain data one slice at a time. `encodeData` takes a second for a hundred megabytes, and its box cannot answer
// meanwhile. The time for a slice depends only on its length.

import { encodePart, isPlainObject } from "./data.ts";
import { Reference, type Sharing, sharingFor } from "./sharing.ts";
import { sourceOf } from "./view_source.ts";

/** Values with fewer parts than this are written in one go, which is faster. */
const partsAtOnceMax = 100;

/** A collection whose first `next` items are written. */
interface Open {
  readonly items: readonly unknown[];
  /** The names of the items, if they are properties. */
  readonly keys: readonly string[] | undefined;
  /** The keys of the items, if they are the values of a Map. Pairs for all of them would take long to make. */
  readonly mapKeys?: readonly unknown[];
  /** Tracks the shared objects of the state that contains the collection. */
  readonly sharing?: Sharing;
  next: number;
  readonly end: string;
}

/**
 * The progress of writing some data: the unfinished collections, from the outermost to the innermost. The data must not
 * change while there are any.
 */
export type DataSlices = Open[];

/** Begins to write data. */
export function sliceData(data: unknown): DataSlices {
  return [{ items: [data], keys: undefined, next: 0, end: "" }];
}

/** Whether all of the text was returned. */
export function isComplete(slices: DataSlices): boolean {
  return slices.length === 0;
}

/**
 * The next slice, of `length` characters or a little more; the last one may be shorter. All slices together are what
 * `encodeData` returns.
 */
export function nextSlice(slices: DataSlices, length: number): string {
  // Keeps short slices short.
  const partsAtOnce = Math.min(partsAtOnceMax, length / 10);
  let text = "";
  for (let open = slices.at(-1); open !== undefined; open = slices.at(-1)) {
    const { items, keys, mapKeys, sharing, next, end } = open;
    if (next === items.length) {
      slices.pop();
      text += end;
      continue;
    }
    if (text.length >= length) break;
    open.next++;
    if (next > 0) text += ",";
    if (keys !== undefined) text += `${JSON.stringify(keys[next])}:`;
    text += mapKeys
      ? beginPair(slices, [mapKeys[next], items[next]], partsAtOnce, sharing)
      : begin(slices, items[next], partsAtOnce, sharing);
  }
  return text;
}

/**
 * Begins a Map's entry. It is written like an array, but is not numbered as an object of the data.
 */
function beginPair(
  slices: DataSlices,
  items: readonly unknown[],
  partsAtOnce: number,
  sharing: Sharing | undefined,
): string {
  if (countDown(items, partsAtOnce) > 0) {
    return `[${encodePart(items[0], 1, sharing)},${encodePart(items[1], 1, sharing)}]`;
  }
  slices.push({ items, keys: undefined, next: 0, end: "]", ...sharing && { sharing } });
  return "[";
}

/** Writes a small value in full. Of a large one, writes only the opening, and leaves its items for later. */
function begin(
  slices: DataSlices,
  value: unknown,
  partsAtOnce: number,
  outer: Sharing | undefined,
): string {
  if (
    typeof value !== "object" || value === null || value instanceof Uint8Array ||
    value instanceof Date
  ) {
    return encodePart(value, 0, outer);
  }
  const sharing = sharingFor(value, outer);
  if (isForeign(value) || sharing?.has(value) || countDown(value, partsAtOnce) > 0) {
    return encodePart(value, 0, sharing);
  }
  sharing?.meet(value);
  const from = { next: 0, ...sharing && { sharing } };
  const collection = (start: string, items: readonly unknown[], end: string) => {
    slices.push({ items, keys: undefined, ...from, end });
    return start;
  };
  if (Array.isArray(value)) return collection("[", value, "]");
  if (value instanceof Map) {
    const items = [...value.values()];
    const mapKeys = [...value.keys()];
    slices.push({ items, keys: undefined, mapKeys, ...from, end: "]}" });
    return '{"$map":[';
  }
  if (value instanceof Set) return collection('{"$set":[', [...value], "]}");
  const properties = Object.entries(value);
  const keys = properties.map(([key]) => key);
  const items = properties.map(([, property]) => property);
  const isWrapped = keys.some((key) => key.startsWith("$"));
  slices.push({ items, keys, ...from, end: isWrapped ? "}}" : "}" });
  return isWrapped ? '{"$object":{' : "{";
}

/**
 * `left` minus the number of parts in a value, at any depth. Stops counting at 0.
 *
 * What is not plain data counts as endless, since its iterator could run any code.
 */
export function countDown(value: unknown, left: number): number {
  if (isForeign(value)) return 0;
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return left - 1;
  if (!(Symbol.iterator in value)) {
    // Object.values() takes long for a large object.
    const names = Object.keys(value);
    if (names.length >= left) return 0;
    for (const name of names) {
      if (left <= 1) return 0;
      left = countDown((value as Record<string, unknown>)[name], left - 1);
    }
    return left;
  }
  // During a snapshot, a Map's own iterator would first save all of its values: see capture_guard.ts.
  const parts = value instanceof Map ? Map.prototype.entries.call(sourceOf(value)) : value;
  for (const part of parts as Iterable<unknown>) {
    if (--left <= 0) break;
    left = countDown(part, left);
  }
  return left;
}

/** Whether a value itself is not plain data, whatever it holds. */
function isForeign(value: unknown): boolean {
  if (typeof value !== "object") return typeof value === "function" || typeof value === "symbol";
  return !(value === null || isPlainObject(value) || Array.isArray(value) || value instanceof Map ||
    value instanceof Set || value instanceof Uint8Array || value instanceof Date ||
    value instanceof Reference);
}
