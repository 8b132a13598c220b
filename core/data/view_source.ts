// Finds the data behind the read-only views of view.ts, for code that needs an object's identity or its internal slots.

import { isObject } from "./record.ts";

/** The key under which a view has its data. No other object has it. */
export const sourceKey: unique symbol = Symbol("source");

/** The data behind a view. Any other value is returned as it is. */
export function sourceOf<T>(value: T): T {
  return (value as { [sourceKey]?: T } | null | undefined)?.[sourceKey] ?? value;
}

/**
 * A value with data in place of each view in it. Only the objects around a view are copied, with their classes and getters.
 *
 * @param source Gives the data behind a view, and any other object as it is.
 */
export function withoutViews<T>(value: T, source: (part: object) => object = sourceOf): T {
  if (!isObject(value)) return value;
  /** For each object outside of views, and each outermost view: the objects that hold it. */
  const holders = new Map<object, object[]>([[value, []]]);
  const results = new Map<unknown, object>();
  for (const object of holders.keys()) {
    if (source(object) !== object) results.set(object, source(object));
    else {
      for (const part of partsOf(object)) {
        if (isObject(part)) holders.getOrInsertComputed(part, () => []).push(object);
      }
    }
  }
  const copies = new Map<object, object>();
  for (const object of results.keys()) {
    for (const holder of holders.get(object as object) ?? []) {
      results.set(holder, copies.getOrInsertComputed(holder, emptyLike));
    }
  }
  for (const [object, copy] of copies) fill(copy, object, (part) => results.get(part) ?? part);
  return (results.get(value) ?? value) as T;
}

function partsOf(object: object): Iterable<unknown> {
  if (Array.isArray(object) || object instanceof Set) return object;
  if (object instanceof Map) return [...object.keys(), ...object.values()];
  if (ArrayBuffer.isView(object)) return [];
  return Object.values(Object.getOwnPropertyDescriptors(object)).map(({ value }) => value);
}

function emptyLike(object: object): object {
  if (Array.isArray(object)) return [];
  return object instanceof Map ? new Map() : object instanceof Set ? new Set() : {};
}

function fill(copy: object, object: object, map: (part: unknown) => unknown): void {
  if (Array.isArray(copy)) { for (const part of object as unknown[]) copy.push(map(part)); }
  else if (copy instanceof Set) { for (const part of object as Set<unknown>) copy.add(map(part)); }
  else if (copy instanceof Map) {
    for (const [key, part] of object as typeof copy) copy.set(map(key), map(part));
  } else {
    const properties = Object.getOwnPropertyDescriptors(object);
    for (const each of Object.values(properties)) if ("value" in each) each.value = map(each.value);
    Object.defineProperties(copy, properties);
  }
  Object.setPrototypeOf(copy, Object.getPrototypeOf(object));
}

// deno-lint-ignore ovid/pure -- Only structuredClone is used, which is deterministic.
const globals: { structuredClone(value: unknown, options?: object): unknown } = globalThis;

/** Calls `act` with a `structuredClone` that accepts views. The built-in one refuses any proxy. */
export function withCloning<T>(
  act: () => T,
  unwrap: (value: unknown) => unknown = withoutViews,
): T {
  const clone = globals.structuredClone;
  globals.structuredClone = (value, options) => clone(unwrap(value), options);
  try {
    return act();
  } finally {
    globals.structuredClone = clone;
  }
}
