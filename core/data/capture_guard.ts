// The guard of a large Map during a capture. It sits in the Map's prototype, so the owner's code is the same with and
// without a capture.

import { isObject } from "./record.ts";

type AnyMap = Map<unknown, unknown>;

interface Guard {
  readonly keys: readonly unknown[];
  readonly save: (key: unknown) => void;
}

// deno-lint-ignore ovid/pure -- A guard belongs to its Map, and ends with its capture.
const guards = new WeakMap<AnyMap, Guard>();

const own = Map.prototype;

function save(map: AnyMap, key: unknown): void {
  guards.get(map)?.save(key);
}

function saveObjects(map: AnyMap): void {
  const guard = guards.get(map);
  for (const key of guard?.keys ?? []) if (isObject(own.get.call(map, key))) guard?.save(key);
}

/**
 * The prototype of all guarded Maps. A prototype for each Map would give each its own hidden class,
 * and slow all code that uses Maps.
 */
const guarded: ThisType<AnyMap> = {
  __proto__: own,
  get(key: unknown) {
    const value = own.get.call(this, key);
    if (isObject(value)) save(this, key);
    return value;
  },
  set(key: unknown, value: unknown) {
    save(this, key);
    return own.set.call(this, key, value);
  },
  getOrInsert(key: unknown, value: unknown) {
    save(this, key);
    return own.has.call(this, key) ? own.get.call(this, key) : put(this, key, value);
  },
  getOrInsertComputed(key: unknown, make: (key: unknown) => unknown) {
    save(this, key);
    return own.has.call(this, key) ? own.get.call(this, key) : put(this, key, make(key));
  },
  delete(key: unknown) {
    save(this, key);
    return own.delete.call(this, key);
  },
  clear() {
    for (const key of guards.get(this)?.keys ?? []) save(this, key);
    own.clear.call(this);
  },
  forEach(act: (value: unknown, key: unknown, map: AnyMap) => void, self?: unknown) {
    saveObjects(this);
    own.forEach.call(this, act, self);
  },
  values() {
    saveObjects(this);
    return own.values.call(this);
  },
  entries() {
    saveObjects(this);
    return own.entries.call(this);
  },
  [Symbol.iterator]() {
    saveObjects(this);
    return own.entries.call(this);
  },
};

/**
 * Calls `save` before an entry changes, or is handed to code that could change it.
 *
 * @returns The keys that the Map has now.
 */
export function guardMap(map: AnyMap, save: (key: unknown) => void): unknown[] {
  const keys = Array.from(map.keys());
  guards.set(map, { keys, save });
  Object.setPrototypeOf(map, guarded);
  return keys;
}

export function releaseMap(map: AnyMap): void {
  guards.delete(map);
  // A Map that was frozen meanwhile keeps the prototype, which does nothing without a guard.
  Reflect.setPrototypeOf(map, own);
}

/** Whether a value is a Map that has no guard yet, and can get one. */
export function isFreeMap(value: unknown): value is Map<unknown, unknown> {
  return value instanceof Map && Object.getPrototypeOf(value) === Map.prototype &&
    Object.isExtensible(value);
}

// Node 20 has no `getOrInsert` that a guard could call.
function put(map: object, key: unknown, value: unknown): unknown {
  Map.prototype.set.call(map, key, value);
  return value;
}
