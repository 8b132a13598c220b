// The guard of a large Map during a capture. It sits in the Map's prototype, so the owner's code is the same with and
// without a capture.

import { isObject } from "./record.ts";

/**
 * Calls `save` before an entry changes, or is handed to code that could change it.
 *
 * @returns The keys that the Map has now.
 */
export function guardMap(map: Map<unknown, unknown>, save: (key: unknown) => void): unknown[] {
  const own = Map.prototype;
  const keys = Array.from(map.keys());
  const saveObjects = () => {
    for (const key of keys) if (isObject(own.get.call(map, key))) save(key);
  };
  const guard: ThisType<Map<unknown, unknown>> = {
    get(key: unknown) {
      const value = own.get.call(this, key);
      if (isObject(value)) save(key);
      return value;
    },
    set(key: unknown, value: unknown) {
      save(key);
      return own.set.call(this, key, value);
    },
    getOrInsert(key: unknown, value: unknown) {
      save(key);
      return own.has.call(this, key) ? own.get.call(this, key) : put(this, key, value);
    },
    getOrInsertComputed(key: unknown, make: (key: unknown) => unknown) {
      save(key);
      return own.has.call(this, key) ? own.get.call(this, key) : put(this, key, make(key));
    },
    delete(key: unknown) {
      save(key);
      return own.delete.call(this, key);
    },
    clear() {
      keys.forEach((key) => save(key));
      own.clear.call(this);
    },
    forEach(
      act: (value: unknown, key: unknown, map: Map<unknown, unknown>) => void,
      self?: unknown,
    ) {
      saveObjects();
      own.forEach.call(this, act, self);
    },
    values() {
      saveObjects();
      return own.values.call(this);
    },
    entries() {
      saveObjects();
      return own.entries.call(this);
    },
    [Symbol.iterator]() {
      saveObjects();
      return own.entries.call(this);
    },
  };
  Object.setPrototypeOf(map, Object.setPrototypeOf(guard, own));
  return keys;
}

export function releaseMap(map: Map<unknown, unknown>): void {
  Object.setPrototypeOf(map, Map.prototype);
}

/** Whether a value is a Map that has no guard yet. */
export function isFreeMap(value: unknown): value is Map<unknown, unknown> {
  return value instanceof Map && Object.getPrototypeOf(value) === Map.prototype;
}

// Node 20 has no `getOrInsert` that a guard could call.
function put(map: object, key: unknown, value: unknown): unknown {
  Map.prototype.set.call(map, key, value);
  return value;
}
