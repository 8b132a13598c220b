// A Map that can also list its keys in order. It sorts only when it is asked to.

import { countBefore } from "../../data/binary_search.ts";

/** With more new keys than this, sorting all is faster than inserting each. */
const insertedMax = 64;

export class SortedMap<V> {
  readonly #values = new Map<string, V>();
  /** The sorted keys, which may include deleted ones; undefined while the order is not known. */
  #sorted: string[] | undefined;
  /** The keys that `#sorted` may lack. */
  #added: string[] = [];

  get size(): number {
    return this.#values.size;
  }

  get(key: string): V | undefined {
    return this.#values.get(key);
  }

  set(key: string, value: V): void {
    if (this.#sorted !== undefined && !this.#values.has(key)) this.#added.push(key);
    this.#values.set(key, value);
    // Keys may come and go for long between two lists.
    if (this.#added.length > 2 * this.size + insertedMax) {
      [this.#sorted, this.#added] = [undefined, []];
    }
  }

  delete(key: string): boolean {
    return this.#values.delete(key);
  }

  /** The entries in the order of their insertion. */
  entries(): MapIterator<[string, V]> {
    return this.#values.entries();
  }

  /** The first keys that are not below `from`, ascending. */
  keys(from: string, limit: number): string[] {
    if (this.#values.size === 0) return [];
    const sorted = this.#sort();
    const keys: string[] = [];
    for (let at = indexOf(sorted, from); at < sorted.length && keys.length < limit; at++) {
      const key = sorted[at] ?? "";
      if (this.#values.has(key)) keys.push(key);
    }
    return keys;
  }

  #sort(): string[] {
    const [sorted, added] = [this.#sorted, this.#added.splice(0)];
    const isStale = sorted === undefined || sorted.length > 2 * this.#values.size + insertedMax;
    if (isStale) return this.#sorted = [...this.#values.keys()].sort();
    // The engine's sort finds the run that is in order already.
    if (added.length > insertedMax) {
      return this.#sorted = [...new Set([...sorted, ...added])].sort();
    }
    for (const key of added) {
      const at = indexOf(sorted, key);
      if (sorted[at] !== key) sorted.splice(at, 0, key);
    }
    return sorted;
  }
}

/** Where the first key is that is not below `key`. */
function indexOf(sorted: readonly string[], key: string): number {
  return countBefore(sorted.length, (at) => (sorted[at] ?? "") < key);
}
