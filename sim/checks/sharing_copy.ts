// Deep copies with structural sharing. A state is copied after each handler, which changes little
// of it, so an unchanged array or object costs only a comparison.

import { type Fields, isPlainObject } from "../../core/data/data.ts";
import { isObject } from "../../core/data/record.ts";

/**
 * A deep copy of `value` that shares all equal parts with `earlier`, or `earlier` itself if nothing
 * differs. Circular references, and instances of classes that are not data, are not copied.
 *
 * @param path The objects that contain `value`.
 */
export function sharingCopy<T>(value: T, earlier: unknown, path?: object[]): T;
export function sharingCopy(value: unknown, earlier: unknown, path: object[] = []): unknown {
  if (!isObject(value) || path.includes(value)) return value;
  path.push(value);
  const copy = copyObject(value, earlier, path);
  path.pop();
  return copy;
}

function copyObject(value: object, earlier: unknown, path: object[]): unknown {
  if (Array.isArray(value)) return copyArray(value, Array.isArray(earlier) ? earlier : [], path);
  if (isPlainObject(value)) {
    return copyFields(value, isObject(earlier) && isPlainObject(earlier) ? earlier : {}, path);
  }
  if (value instanceof Map) {
    return copyMap(value, earlier instanceof Map ? earlier : new Map(), path);
  }
  if (value instanceof Set) {
    const before = earlier instanceof Set ? [...earlier] : undefined;
    const members = copyArray([...value], before ?? [], path);
    return members === before ? earlier : new Set(members);
  }
  if (value instanceof Date) {
    const isEqual = earlier instanceof Date && Object.is(value.getTime(), earlier.getTime());
    return isEqual ? earlier : structuredClone(value);
  }
  if (!(value instanceof Uint8Array)) return value;
  const isEqual = earlier instanceof Uint8Array && value.length === earlier.length &&
    value.every((byte, index) => byte === earlier[index]);
  return isEqual ? earlier : new Uint8Array(value);
}

function copyArray(value: unknown[], earlier: unknown[], path: object[]): unknown[] {
  let copy = value.length === earlier.length ? undefined : earlier.slice(0, value.length);
  for (let index = 0; index < value.length; index++) {
    const part = sharingCopy(value[index], earlier[index], path);
    if (copy || !Object.is(part, earlier[index])) (copy ??= earlier.slice())[index] = part;
  }
  return copy ?? earlier;
}

function copyFields(value: Fields, earlier: Fields, path: object[]): Fields {
  let copy: Fields | undefined;
  const keys = Object.keys(earlier);
  let count = 0;
  for (const key in value) {
    const isKnown = keys[count++] === key || Object.hasOwn(earlier, key);
    const before = isKnown ? earlier[key] : undefined;
    const part = sharingCopy(value[key], before, path);
    if (!isKnown || !Object.is(part, before)) (copy ??= withPartsOf(earlier, value))[key] = part;
  }
  return copy ?? (count === keys.length ? earlier : withPartsOf(earlier, value));
}

/** An object with the keys of `value`, and the parts of `earlier` wherever that has the key too. */
function withPartsOf(earlier: Fields, value: Fields): Fields {
  const copy = { ...value };
  for (const key in copy) if (Object.hasOwn(earlier, key)) copy[key] = earlier[key];
  return copy;
}

function copyMap<K>(value: Map<K, unknown>, earlier: Map<K, unknown>, path: object[]): unknown {
  let changed: Map<K, unknown> | undefined;
  for (const [key, part] of value) {
    const before = earlier.get(key);
    const copy = sharingCopy(part, before, path);
    if (!Object.is(copy, before) || !earlier.has(key)) (changed ??= new Map()).set(key, copy);
  }
  if (changed === undefined && value.size === earlier.size) return earlier;
  const copy = new Map<K, unknown>();
  for (const key of value.keys()) copy.set(key, (changed?.has(key) ? changed : earlier).get(key));
  return copy;
}
