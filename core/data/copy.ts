// Copies a large state with pauses, so that a box can answer in between. The copy shares its strings with the original.
//
// It also copies what is not plain data, which no snapshot can hold. Once a group has committed the record that makes
// such a value, a copy that refused it would keep the agent from ever running.

import { unlessThrown } from "../error.ts";
import { dateAt, isPlainObject, setProperty } from "./data.ts";
import { isObject } from "./record.ts";
import { isKeptShared, keepShared } from "./sharing.ts";
import { baseClassOf } from "./stored_as_is.ts";

/** How many items are copied between two pauses. */
const itemsAtOnce = 512;

/**
 * The depth at which a copy gives up. It ends a cycle in data whose shared objects are not tracked.
 */
const depthMax = 10_000;

/** A collection whose items are being copied. */
interface OpenCollection {
  readonly items: Iterator<unknown>;
  readonly original: object;
  readonly copy: object;
  /** The copy of each object so far, within a state that keeps its shared objects. */
  readonly copies: Map<object, object> | undefined;
}

/** Like `copyData`, with pauses. The data must not change meanwhile. */
export function* copyInSlices<T>(data: T): Generator<void, T> {
  // With recursion, each pause would pass through one generator for each collection around it.
  const open: OpenCollection[] = [];
  const whole = beginCopy(open, data, undefined);
  for (let top = open.at(-1), count = 1; top !== undefined; top = open.at(-1), count++) {
    if (count % itemsAtOnce === 0) yield;
    const { items, copy, copies } = top;
    const { done, value } = items.next();
    if (done) keepClass(open.pop() as OpenCollection);
    else if (Array.isArray(copy) || copy instanceof Set) {
      addItem(copy, beginCopy(open, value, copies));
    } else addItem(copy, (value as unknown[]).map((part) => beginCopy(open, part, copies)));
  }
  return whole as T;
}

/** Gives a finished copy the subclass or the getters of its original, as a replay of the records would. */
function keepClass({ original, copy }: OpenCollection): void {
  const base = baseClassOf(original);
  if (base !== undefined) {
    if (original.constructor.name !== base) {
      Object.setPrototypeOf(copy, Object.getPrototypeOf(original));
    }
    return;
  }
  for (const name in original) {
    const property = Object.getOwnPropertyDescriptor(original, name);
    if (property?.get) Object.defineProperty(copy, name, property);
  }
}

/** The copy of a value. A new collection is still empty, and is added to `open`. */
function beginCopy(
  open: OpenCollection[],
  value: unknown,
  outer: OpenCollection["copies"],
): unknown {
  // A snapshot writes -0 as 0, and a copy must equal what is read back.
  if (!isObject(value)) return value === 0 ? 0 : value;
  const known = outer?.get(value);
  if (known !== undefined) return known;
  const isState = isKeptShared(value);
  const copies = outer ?? (isState ? new Map() : undefined);
  if (copies === undefined && open.length > depthMax) {
    throw new RangeError(`Cannot copy data nested deeper than ${depthMax}`);
  }
  const empty = emptyLike(value);
  const copy = empty ?? copyAtOnce(value);
  copies?.set(value, copy);
  if (empty !== undefined) {
    open.push({ items: itemsIn(value)[Symbol.iterator](), original: value, copy, copies });
  }
  return isState ? keepShared(copy) : copy;
}

/** An empty object of the same kind; undefined for one that has neither items nor fields, such as a Date or a RegExp. */
function emptyLike(value: object): object | undefined {
  if (Array.isArray(value)) return [];
  if (isPlainObject(value)) return {};
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  const hasFields = Object.prototype.toString.call(value) === "[object Object]";
  return hasFields ? Object.create(Object.getPrototypeOf(value)) : undefined;
}

/** A clone, or the same object if it cannot be cloned, such as a WeakMap or a URL. */
function copyAtOnce(value: object): object {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (value instanceof Date) {
    return Object.setPrototypeOf(dateAt(value.getTime()), Object.getPrototypeOf(value));
  }
  return unlessThrown(() => structuredClone(value)) ?? value;
}

/** The items of an array, a Set, a Map or an object. Those of the last two are pairs of key and value. */
export function itemsIn(collection: object): Iterable<unknown> {
  if (Array.isArray(collection) || collection instanceof Map || collection instanceof Set) {
    return collection;
  }
  // Object.entries() takes several times as long for a large object, and cannot pause.
  return Object.keys(collection).values().map((key) => [key, Reflect.get(collection, key)]);
}

/** Adds an item, in the form that {@linkcode itemsIn} gives, to a collection. */
export function addItem(collection: object, item: unknown): void {
  const pair = item as [string, unknown];
  if (collection instanceof Map) collection.set(pair[0], pair[1]);
  else if (collection instanceof Set) collection.add(item);
  else if (Array.isArray(collection)) collection.push(item);
  else setProperty(collection, pair[0], pair[1]);
}
