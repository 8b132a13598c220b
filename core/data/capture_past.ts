// What the objects of a state were when a capture began, for a state that may hold an object in several places.
//
// Every object that the owner can reach without passing a large Map is copied, one level deep. So is every object that
// the guard of such a Map hands out later. Whichever way the owner takes to an object, it is copied before it changes.

import { isObject } from "./record.ts";
import { guardMap, isFreeMap, releaseMap } from "./capture_guard.ts";
import { dateAt, isPlainObject } from "./data.ts";
import { Sharing } from "./sharing.ts";

/** The entries of a large Map as they were. */
export interface PastMap {
  readonly keys: readonly unknown[];
  valueOf(key: unknown): unknown;
}

/** A state as it was, while its owner goes on changing it. */
export class PastState {
  /** Writes objects as they were. */
  readonly sharing: Sharing = new Sharing({
    contentOf: (value) => this.#contentOf(value),
    isStored: true,
  });
  readonly #copies = new Map<object, object>();
  readonly #guarded = new Map<object, PastMap>();
  readonly #entriesMin: number;

  /** @param entriesMin Maps with fewer entries are copied, and not guarded. */
  constructor(state: object, entriesMin: number) {
    this.#entriesMin = entriesMin;
    this.#keep(state);
  }

  /** The entries of a Map, if it is guarded. */
  guarded(value: object): PastMap | undefined {
    return this.#guarded.get(value);
  }

  release(): void {
    for (const map of this.#guarded.keys()) releaseMap(map as Map<unknown, unknown>);
    this.#guarded.clear();
    this.#copies.clear();
  }

  #contentOf(value: object): object {
    const past = this.#guarded.get(value);
    if (past === undefined) return this.#copies.get(value) ?? value;
    return new Map(past.keys.map((key) => [key, past.valueOf(key)]));
  }

  #keep(first: unknown): void {
    const rest: object[] = [];
    const add = (part: unknown) => void (isObject(part) && rest.push(part));
    add(first);
    for (let value = rest.pop(); value !== undefined; value = rest.pop()) {
      // An object that was not kept is written in one go, with all that it holds.
      if (this.#copies.has(value) || this.#guarded.has(value) || this.sharing.has(value)) continue;
      if (isFreeMap(value) && value.size >= this.#entriesMin) this.#guard(value).forEach(add);
      else this.#copies.set(value, shallowCopy(value, add));
    }
  }

  #guard(map: Map<unknown, unknown>): unknown[] {
    const saved = new Map<unknown, unknown>();
    const valueOf = (key: unknown) =>
      saved.has(key) ? saved.get(key) : Map.prototype.get.call(map, key);
    const keys = guardMap(map, (key) => {
      if (saved.has(key) || !map.has(key)) return;
      saved.set(key, valueOf(key));
      this.#keep(saved.get(key));
    });
    this.#guarded.set(map, { keys, valueOf });
    return keys;
  }
}

/** Calls `add` for each part. What is not plain data is left for the writer to refuse. */
function shallowCopy(value: object, add: (part: unknown) => void): object {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (value instanceof Date) return dateAt(value.getTime());
  if (value instanceof Map) {
    value.forEach((part, key) => (add(key), add(part)));
    return new Map(value);
  }
  if (Array.isArray(value) || value instanceof Set) {
    for (const part of value) add(part);
    return Array.isArray(value) ? [...value] : new Set(value);
  }
  if (!isPlainObject(value)) return value;
  const copy = { ...value };
  for (const key in copy) add(copy[key]);
  return copy;
}
