// A digest of plain data, by which replicas notice that their states differ. It is computed a little at a time, so that
// no step grows with the data. It guards against accidents, not against an attacker.
//
// The digest is a sum over all values, each mixed with the path that leads to it. So it ignores the order of the keys
// of an object, a Map or a Set: `upgrade` and `durable` may well list the same fields in another order.

import { dataDepthMax, type Fields, isPlainObject } from "./data.ts";
import { sourceOf } from "./view_source.ts";

/** The progress of a digest. The data must not change until it is complete. */
export interface Digest {
  /** An unsigned 32-bit number; final once `open` is empty. */
  sum: number;
  /** The work so far: one for each character or byte, and `valueCost` for each value. */
  cost: number;
  /** The values that are partly read, from the outermost to the innermost. */
  readonly open: Open[];
  /** Set for data that is nested too deep, as cyclic data is. All such data counts as equal. */
  isTooDeep?: true;
}

type Open =
  & { readonly path: number; readonly depth: number; next: number }
  & (
    | { readonly kind: "list"; readonly items: readonly unknown[] }
    | { readonly kind: "object"; readonly fields: Fields; readonly names: readonly string[] }
    | { readonly kind: "entries"; readonly entries: Iterator<readonly [unknown, unknown]> }
    | { readonly kind: "text"; readonly text: string | Uint8Array }
  );

const valueCost = 16;

/** Longer texts are read in pieces of this length. */
const pieceLength = 4096;

const tags = { list: 1, object: 2, map: 3, set: 4, bytes: 5, text: 6, number: 7, other: 8 };

/** Begins a digest. */
export function beginDigest(data: unknown, depth = 0): Digest {
  const digest: Digest = { sum: 0, cost: 0, open: [] };
  add(digest, data, 0, depth);
  return digest;
}

/** Does about `cost` more work. Returns whether the digest is complete. */
export function continueDigest(digest: Digest, cost: number): boolean {
  const { open } = digest;
  const until = digest.cost + cost;
  for (let top = open.at(-1); top !== undefined && digest.cost < until; top = open.at(-1)) {
    if (top.depth >= dataDepthMax) digest.isTooDeep = true;
    else if (!addNext(digest, top)) open.pop();
    if (digest.isTooDeep) open.length = digest.sum = 0;
  }
  return open.length === 0;
}

/** The digest of some data, at once. */
export function digestOf(data: unknown): number {
  const sum = sumOfJson(data, 0, 0);
  if (!Number.isNaN(sum)) return sum >>> 0;
  const digest = beginDigest(data);
  continueDigest(digest, Infinity);
  return digest.sum;
}

/** The digest of a Map with this one entry. Undefined unless `JSON.stringify` certainly writes the value as `encodeData` does. */
export function digestOfJsonEntry(key: string, value: unknown): number | undefined {
  const path = mix(0, tags.map);
  const sum = path + sumOfJson(value, mix(hashText(path, key), 0), 1, new Set());
  return Number.isNaN(sum) || value === key ? undefined : sum >>> 0;
}

/**
 * What {@linkcode add} sums for a value and all of its items, by recursion, which is much faster. NaN for anything but
 * JSON without long texts and `$` keys; with `seen`, also for an object that occurs twice.
 */
function sumOfJson(value: unknown, at: number, depth: number, seen?: Set<object>): number {
  if (typeof value === "string") {
    return value.length > pieceLength ? NaN : hashText(mix(at, tags.text), value);
  }
  if (Number.isFinite(value)) return hashScalar(mix(at, tags.number), value);
  if (typeof value === "boolean" || value === null) return hashScalar(mix(at, tags.other), value);
  if (typeof value !== "object" || depth >= dataDepthMax || seen?.has(value)) return NaN;
  seen?.add(value);
  const path = mix(at, Array.isArray(value) ? tags.list : tags.object);
  let sum = path;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) {
      const item = sumOfJson(value[index], mix(path, index), depth + 1, seen);
      if (Number.isNaN(item)) return NaN;
      sum = sum + item | 0;
    }
    return sum;
  }
  if (!isPlainObject(value)) return NaN;
  for (const name of Object.keys(value)) {
    const field = sumOfJson(value[name], hashText(path, name), depth + 1, seen);
    if (Number.isNaN(field) || name.startsWith("$")) return NaN;
    sum = sum + field | 0;
  }
  return sum;
}

/**
 * The digest of a key of a Map or a Set. A key that is too deep ends the outer digest too, since
 * going on would take for ever in a cycle of Sets.
 */
function digestOfKey(outer: Digest, key: unknown, depth: number): number {
  const digest = beginDigest(key, depth);
  continueDigest(digest, Infinity);
  if (digest.isTooDeep) outer.isTooDeep = true;
  return digest.sum;
}

/** Adds the next item of a value. Returns whether there was one. */
function addNext(digest: Digest, top: Open): boolean {
  const index = top.next++;
  const depth = top.depth + 1;
  switch (top.kind) {
    case "list":
      if (index >= top.items.length) return false;
      add(digest, top.items[index], mix(top.path, index), depth);
      return true;
    case "object": {
      const name = top.names[index];
      if (name === undefined) return false;
      const field = top.fields[name];
      if (field !== undefined) add(digest, field, hashText(top.path, name), depth);
      return true;
    }
    case "entries": {
      const { done, value: entry } = top.entries.next();
      if (done) return false;
      const [key, value] = entry;
      const isText = typeof key === "string";
      const path = isText
        ? hashText(top.path, key)
        : mix(top.path, digestOfKey(digest, key, depth));
      digest.cost += isText ? key.length : valueCost;
      // A Set has each element as both key and value.
      add(digest, value === key ? undefined : value, mix(path, value === key ? 1 : 0), depth);
      return true;
    }
    case "text": {
      const start = index * pieceLength;
      if (start >= top.text.length) return false;
      const end = Math.min(start + pieceLength, top.text.length);
      digest.sum = (digest.sum + hashText(mix(top.path, index), top.text, start, end)) >>> 0;
      digest.cost += end - start;
      return true;
    }
  }
}

/** Adds a primitive to the digest. For a collection, adds its kind, and its items follow later. */
function add(digest: Digest, value: unknown, at: number, depth: number): void {
  digest.cost += valueCost;
  const path = mix(at, tagOf(value));
  let hash = path;
  if (typeof value === "object" && value !== null) digest.open.push(opened(value, path, depth));
  else if (typeof value !== "string") hash = hashScalar(path, value);
  else if (value.length > pieceLength) {
    digest.open.push({ kind: "text", text: value, path, depth, next: 0 });
  } else {
    hash = hashText(path, value);
    digest.cost += value.length;
  }
  digest.sum = (digest.sum + hash) >>> 0;
}

function hashScalar(path: number, value: unknown): number {
  const isSmall = typeof value === "number" && (value | 0) === value;
  return isSmall ? mix(path, value) : hashText(path, `${typeof value} ${String(value)}`);
}

function tagOf(value: unknown): number {
  if (typeof value === "string") return tags.text;
  if (typeof value === "number") return tags.number;
  if (typeof value !== "object" || value === null) return tags.other;
  if (Array.isArray(value)) return tags.list;
  if (value instanceof Map) return tags.map;
  if (value instanceof Set) return tags.set;
  return value instanceof Uint8Array ? tags.bytes : tags.object;
}

function opened(value: object, path: number, depth: number): Open {
  if (Array.isArray(value)) return { kind: "list", items: value, path, depth, next: 0 };
  if (value instanceof Uint8Array) return { kind: "text", text: value, path, depth, next: 0 };
  if (value instanceof Date) return { kind: "list", items: [+value], path, depth, next: 0 };
  if (value instanceof Map || value instanceof Set) {
    // During a snapshot, a Map's own `entries` would first save all of its values: see capture_guard.ts.
    const entries = value instanceof Map
      ? Map.prototype.entries.call(sourceOf(value))
      : value.entries();
    return { kind: "entries", entries, path, depth, next: 0 };
  }
  const names = Object.keys(value);
  return { kind: "object", fields: value as Fields, names, path, depth, next: 0 };
}

/** FNV-1a, from a seed. */
export function hashText(
  seed: number,
  text: string | Uint8Array,
  start = 0,
  end = text.length,
): number {
  let hash = seed;
  for (let at = start; at < end; at++) {
    const unit = typeof text === "string" ? text.charCodeAt(at) : text[at] ?? 0;
    hash = Math.imul(hash ^ unit, 0x01000193);
  }
  return mix(hash, end - start);
}

/** Combines two numbers so that each bit of either changes about half of the result's bits. */
function mix(first: number, second: number): number {
  let hash = Math.imul(first, 0x9e3779b1) + second + 1 | 0;
  hash = Math.imul(hash ^ hash >>> 16, 0x85ebca6b);
  hash = Math.imul(hash ^ hash >>> 13, 0xc2b2ae35);
  return hash ^ hash >>> 16;
}
