// The one deep comparison, for JSON, for stored states, and for whatever a schema makes of them.

import { type Fields, isPlainObject } from "./data.ts";

export interface EqualOptions {
  /** Whether `other` may have instances where `one` has plain objects. Their getters count as fields. */
  readonly ignoresClasses?: boolean;
  /** Whether a field that is undefined differs from a missing one. */
  readonly countsUndefined?: boolean;
}

/**
 * Whether two values have the same content. Order counts in Maps and Sets, but not among fields. Parts that the values
 * share cost nothing.
 */
export function isEqual(one: unknown, other: unknown, options: EqualOptions = {}): boolean {
  if (one === other) return true;
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) {
    return Object.is(one, other);
  }
  if (Array.isArray(one) && Array.isArray(other)) {
    return one.length === other.length &&
      one.every((each, at) => isEqual(each, other[at], options));
  }
  const { ignoresClasses = false, countsUndefined = false } = options;
  const hasSameClass = Object.getPrototypeOf(one) === Object.getPrototypeOf(other);
  if (!hasSameClass && kindOf(one, ignoresClasses) !== kindOf(other, ignoresClasses)) return false;
  if (one instanceof Date) return Object.is(Number(one), Number(other));
  if (one instanceof Map || one instanceof Set || one instanceof Uint8Array) {
    return isEqual([...one], [...other as Iterable<unknown>], options);
  }
  for (const name of Object.keys(one)) {
    const isThere = ignoresClasses || Object.hasOwn(other, name);
    if (countsUndefined && !isThere) return false;
    const part = isThere ? (other as Fields)[name] : undefined;
    if (!isEqual((one as Fields)[name], part, options)) return false;
  }
  return Object.keys(other).every((name) =>
    Object.hasOwn(one, name) || (!countsUndefined && (other as Fields)[name] === undefined)
  );
}

/**
 * The kind by which two objects are compared. A Buffer counts as any other bytes, and a plain
 * object may come from another realm.
 */
function kindOf(value: object, ignoresClasses: boolean): unknown {
  const isBuiltIn = ignoresClasses || isPlainObject(value) || value instanceof Uint8Array;
  return isBuiltIn ? Object.prototype.toString.call(value) : Object.getPrototypeOf(value);
}
