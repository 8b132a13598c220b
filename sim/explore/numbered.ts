// Interning for an exploration: equal states share one object and one number, so they compare fast.

import { assert } from "../../core/error.ts";

/** Makes one item for each key, and numbers the items from 0. */
export class Interner<K, T> {
  readonly #byKey = new Map<K, T>();
  readonly #items: T[] = [];

  get size(): number {
    return this.#items.length;
  }

  intern(key: K, make: (id: number) => T): T {
    const known = this.#byKey.get(key);
    if (known !== undefined) return known;
    const item = make(this.#items.length);
    this.#items.push(item);
    this.#byKey.set(key, item);
    return item;
  }

  get(id: number | undefined): T {
    return at(this.#items, id ?? -1);
  }
}

/** Returns `list[index]`, and asserts that it exists. */
export function at<T>(list: readonly T[], index: number): T {
  const item = list[index];
  // Test before calling `assert`, since building its message takes longer than most steps.
  if (item === undefined) assert(false, `there is an item ${index}`);
  return item;
}
