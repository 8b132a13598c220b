// Notices changes in place, by comparing objects with a list of what they held. Unlike freezing, this also works for
// bytes, and for sloppy-mode code, whose writes to a frozen object are ignored without an error.
//
// Each step runs these loops, so they treat plain objects and arrays in line.

import type { Fields } from "./data.ts";
import { isObject } from "./record.ts";

export interface Mutation {
  readonly object: object;
  /** The key of the changed part, if the object is an array or a plain one. */
  readonly key: string | number | undefined;
}

/** Detects changes to a set of objects, by remembering what each held when it was added. */
export class MutationWatch {
  /** For each object: itself, the index at which the next one begins, and its keys and values. */
  #slots: unknown[] = [];
  /** How many slots are in use. */
  #length = 0;

  /** Grows with each object that is added. */
  get size(): number {
    return this.#length;
  }

  /** Watches an object, but not the objects in it. */
  add(object: object): void {
    if (this.#length > 0 || !Array.isArray(object) || object.length <= namedLengthMax) {
      return void this.#list(object, Infinity, []);
    }
    // Each update of a long array comes here, and `concat` is many times faster than a loop.
    this.#slots = ([object, object.length + 3] as unknown[]).concat(object, 0);
    this.#length = this.#slots.length;
  }

  /**
   * Watches an object at any depth. Returns false, and adds nothing, if it has more than about `partsMax` keys and
   * values, as a cycle has.
   *
   * @param isSkipped Says which inner objects need no watching.
   */
  addDeep(object: object, partsMax: number, isSkipped?: (part: object) => boolean): boolean {
    const start = this.#length;
    const found = [object];
    for (let next = 0; next < found.length; next++) {
      const each = found[next] as object;
      if (next > 0 && isSkipped?.(each)) continue;
      if (this.#list(each, start + partsMax, found)) continue;
      this.#slots.length = this.#length = start;
      return false;
    }
    return true;
  }

  /** Forgets all objects. The slots are used again, which spares each step their allocation. */
  clear(): void {
    const slots = this.#slots;
    if (slots.length > keptSlotsMax) this.#slots = [];
    else for (let at = 0; at < this.#length; at++) slots[at] = undefined;
    this.#length = 0;
  }

  /**
   * Appends an object and what it holds. Returns false if that goes beyond the slot `limit`.
   *
   * @param inner Gets the objects among its parts.
   */
  #list(object: object, limit: number, inner: object[]): boolean {
    const slots = this.#slots;
    const start = this.#length;
    let end = start;
    slots[end++] = object;
    slots[end++] = 0;
    if (Array.isArray(object)) {
      if (end + object.length > limit) return false;
      for (let at = 0; at < object.length; at++) {
        const part: unknown = slots[end++] = object[at];
        if (typeof part === "object" && part !== null) inner.push(part);
      }
      slots[end++] = object.length > namedLengthMax ? 0 : Object.values(object).length;
    } else if (object.constructor === Object) {
      for (const name in object) {
        slots[end++] = name;
        const part = slots[end++] = (object as Fields)[name];
        if (typeof part === "object" && part !== null) inner.push(part);
      }
    } else {
      if (end + sizeOf(object) > limit) return false;
      for (const part of contentOf(object)) {
        slots[end++] = part;
        if (isObject(part) && !(object instanceof Uint8Array)) inner.push(part);
      }
    }
    this.#length = slots[start + 1] = end;
    return end <= limit;
  }

  /** The first object that has changed. */
  findChange(): Mutation | undefined {
    const slots = this.#slots;
    for (let at = 0, end = 0; at < this.#length; at = end) {
      const object = slots[at] as object;
      end = slots[at + 1] as number;
      let next = at + 2;
      let isSame = true;
      if (Array.isArray(object)) {
        const { length } = object;
        isSame = length === end - next - 1 &&
          slots[end - 1] === (length > namedLengthMax ? 0 : Object.values(object).length);
        isSame &&= isAt(object, slots, next);
      } else if (object.constructor === Object) {
        for (const name in object) {
          isSame &&= name === slots[next] && Object.is((object as Fields)[name], slots[next + 1]);
          next += 2;
        }
        isSame &&= next === end;
      } else isSame = hasContent(object, slots, next, end);
      if (!isSame) return { object, key: changedKey(object, slots.slice(at + 2, end)) };
    }
    return undefined;
  }
}

/** How many slots a cleared watch keeps for reuse, at most. */
const keptSlotsMax = 1024;

/** Longer arrays are not checked for named properties, since that takes a copy of the array. */
const namedLengthMax = 64;

/** How many items a collection has; 0 for any other object. */
function sizeOf(object: object): number {
  if (Array.isArray(object)) return object.length;
  if (object instanceof Map || object instanceof Set) return object.size;
  return object instanceof Uint8Array ? object.length : 0;
}

/** The content of an object other than an array or an ordinary plain object. */
function contentOf(object: object): unknown[] {
  if (object instanceof Uint8Array) return [new Uint8Array(object)];
  const parts: unknown[] = [];
  // During a snapshot, a Map's own `forEach` would first save all of its values: see capture_guard.ts.
  if (object instanceof Map) Map.prototype.forEach.call(object, (v, k) => parts.push(k, v));
  else if (object instanceof Set) object.forEach((element) => parts.push(element));
  else if (object instanceof Date) parts.push(object.getTime());
  for (const name in object) {
    // Immer freezes a Map or a Set by giving it methods of its own.
    const part: unknown = Reflect.get(object, name);
    if (typeof part !== "function") parts.push(name, part);
  }
  return parts;
}

function hasContent(object: object, slots: unknown[], start: number, end: number): boolean {
  if (object instanceof Uint8Array) return hasBytes(object, slots[start] as Uint8Array);
  const content = contentOf(object);
  return content.length === end - start && isAt(content, slots, start);
}

function isAt(parts: readonly unknown[], slots: readonly unknown[], start: number): boolean {
  for (let at = 0; at < parts.length; at++) {
    // The operator is faster, but fails for NaN.
    if (parts[at] !== slots[start + at] && !Object.is(parts[at], slots[start + at])) return false;
  }
  return true;
}

/** Deno and Node have this class, and a browser does not. */
// deno-lint-ignore ovid/pure -- Only Buffer.compare is used, which is deterministic.
const globals = globalThis as { Buffer?: { compare(one: Uint8Array, other: Uint8Array): number } };

/** For fewer bytes, a loop is faster than a call of native code. */
const nativeBytesMin = 128;

function hasBytes(bytes: Uint8Array, before: Uint8Array): boolean {
  if (before.length >= nativeBytesMin && globals.Buffer !== undefined) {
    return globals.Buffer.compare(bytes, before) === 0;
  }
  for (let at = 0; at < before.length; at++) if (bytes[at] !== before[at]) return false;
  return bytes.length === before.length;
}

function changedKey(object: object, before: readonly unknown[]): string | number | undefined {
  if (Array.isArray(object)) {
    const at = object.findIndex((element, at) => !Object.is(element, before[at]));
    return at < 0 || object.length !== before.length - 1 ? undefined : at;
  }
  if (object.constructor !== Object) return undefined;
  const old = new Map<unknown, unknown>();
  for (let at = 0; at < before.length; at += 2) old.set(before[at], before[at + 1]);
  return [...Object.keys(object), ...old.keys() as Iterable<string>].find((name) =>
    old.has(name) !== Object.hasOwn(object, name) ||
    !Object.is((object as Fields)[name], old.get(name))
  );
}
