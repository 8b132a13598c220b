// Finds values that would not survive a restart: subclasses, class instances and getters.

import { dataDepthMax, type Fields, isFields, isPlainObject, kindName } from "./data.ts";
import { isObject } from "./record.ts";

/** A value that would not come back as it is. */
export interface LostValue {
  readonly path: (string | number)[];
  /** What the value is, such as "a getter". */
  readonly kind: string;
}

/** What an error says after the kind and the place of such a value. */
export const lossAdvice: string =
  "A durable state holds JSON, Maps, Sets, Dates, bigints and bytes, without functions, class instances, subclasses or getters";

/**
 * @param kept What a schema has made of the value. A part that it has dropped, or has converted to
 * a primitive, is not searched.
 */
export function findLoss(value: unknown, kept: unknown = value, depth = 0): LostValue | undefined {
  if (typeof kept === "function" || typeof kept === "symbol") return lost(kindName(kept));
  // Deeper values need no search, since encoding refuses them.
  if (!isObject(value) || !isObject(kept) || depth > dataDepthMax) return undefined;
  if (!isStoredClass(value)) return lost(kindName(value));
  if (!isStoredClass(kept)) return lost(kindName(kept));
  if (Array.isArray(value)) return findInList(value, kept, depth);
  if (!isPlainObject(value)) {
    const items = itemsOf(value);
    const found = findInList(items, kept === value ? items : itemsOf(kept), depth);
    // The index of an item means nothing to a user.
    if (value instanceof Map && found) found.path[0] = nameOf(items, Number(found.path[0]));
    return found;
  }
  for (const name in value) {
    if (Object.getOwnPropertyDescriptor(value, name)?.get && Object.hasOwn(kept, name)) {
      return { path: [name], kind: "a getter" };
    }
    const part = value[name];
    if (isScalar(part)) continue;
    const found = findLoss(part, (kept as Fields)[name] ?? null, depth + 1);
    if (found !== undefined) return (found.path.unshift(name), found);
  }
}

/** A field with more keys and values than this is too large to search after each step. */
const searchedPartsMax = 200;

/**
 * Like {@linkcode findLoss}, but skips the large fields of a state.
 *
 * @param large Remembers the large values, since even listing the keys of a wide object takes long.
 */
export function findLossInSmallFields(
  state: unknown,
  large: WeakSet<object>,
): LostValue | undefined {
  if (!isFields(state) || large.has(state) || Object.keys(state).length > searchedPartsMax) {
    return isSkipped(state, large) ? undefined : findLoss(state);
  }
  const kept = { ...state };
  for (const name in kept) if (isSkipped(kept[name], large)) kept[name] = null;
  return findLoss(state, kept);
}

function isSkipped(value: unknown, large: WeakSet<object>): boolean {
  if (!isObject(value)) return false;
  if (large.has(value) || isSmallMapOfScalars(value)) return true;
  const isLarge = partsLeftAfter(value, searchedPartsMax) < 0;
  if (isLarge) large.add(value);
  return isLarge;
}

/**
 * Whether a value is a small Map of primitives, which needs no search. This is much faster than
 * listing its items.
 */
function isSmallMapOfScalars(object: object): boolean {
  if (!(object instanceof Map) || 2 * object.size > searchedPartsMax) return false;
  let isPlain = isStoredClass(object);
  // During a snapshot, a Map's own `forEach` would first save all of its values: see capture_guard.ts.
  Map.prototype.forEach.call(object, (part, key) => isPlain &&= isScalar(key) && isScalar(part));
  return isPlain;
}

/** Subtracts the keys and values in an object from `left`, and stops below zero. */
function partsLeftAfter(object: object, left: number): number {
  if (ArrayBuffer.isView(object)) return left;
  const isCollection = object instanceof Map || object instanceof Set;
  if (isCollection && object.size > left) return -1;
  const parts = isCollection
    ? itemsOf(object)
    : Array.isArray(object)
    ? object
    : Object.values(object);
  left -= parts.length;
  for (let at = 0; at < parts.length && left >= 0; at++) {
    const part: unknown = parts[at];
    if (isObject(part)) left = partsLeftAfter(part, left);
  }
  return left;
}

const lost = (kind: string): LostValue => ({ path: [], kind });

function findInList(list: readonly unknown[], kept: object, depth: number): LostValue | undefined {
  for (let at = 0; at < list.length; at++) {
    const found = findLoss(list[at], (kept as unknown[])[at] ?? null, depth + 1);
    if (found !== undefined) return (found.path.unshift(at), found);
  }
}

const isScalar = (value: unknown): value is string | number =>
  typeof value === "string" || typeof value === "number";

/** The elements of a Set, or the keys and values of a Map in turn. */
function itemsOf(value: object): unknown[] {
  const items: unknown[] = [];
  // During a snapshot, a Map's own `forEach` would first save all of its values: see capture_guard.ts.
  if (value instanceof Map) Map.prototype.forEach.call(value, (v, k) => items.push(k, v));
  return value instanceof Set ? [...value] : items;
}

function nameOf(items: readonly unknown[], at: number): string | number {
  const key = items[at - at % 2];
  return isScalar(key) ? key : Math.floor(at / 2);
}

function isStoredClass(value: object): boolean {
  // Names are compared, since a class may be that of another realm. A Buffer counts as any other bytes.
  if (Array.isArray(value)) {
    return value.constructor === Array || value.constructor.name === "Array";
  }
  if (isPlainObject(value) || value instanceof Uint8Array) return true;
  const isBuiltIn = value instanceof Map || value instanceof Set || value instanceof Date;
  return isBuiltIn && ["Map", "Set", "Date"].includes(value.constructor.name);
}
