// Watches the parts of large collections that a handler looks up, so that the cost follows what the handler does and not
// the size of the state. A Proxy would also see indexes and loops, but it slows each search and cannot be cloned.

import { isObject } from "./record.ts";
import type { MutationWatch } from "./watch.ts";

/** For each kind of collection, the methods that return an item, and those that may change it and keep its size. */
const methods = {
  array: { lookups: ["find", "findLast", "at"], changes: ["sort", "reverse", "splice", "fill"] },
  map: { lookups: ["get"], changes: ["set"] },
};

/** How many items are watched at a time, and how many keys and values each of them may have. */
const limits = { items: 32, parts: 1000 };

/**
 * Overrides the lookup methods of collections until `release`. The overrides are not enumerable, so
 * no copy sees them.
 */
export class LookupWatch {
  /**
   * The watch that gets the items that are looked up; undefined while the collections may change.
   */
  #watch: MutationWatch | undefined;
  #items: object[] = [];
  readonly #hooked = new Map<object, PropertyDescriptorMap>();
  readonly #hooks: Partial<Record<keyof typeof methods, PropertyDescriptorMap>> = {};

  add(collection: object): void {
    const kind = Array.isArray(collection) ? "array" : collection instanceof Map && "map";
    if (!kind || this.#hooked.has(collection) || !Object.isExtensible(collection)) return;
    const hooks = this.#hooks[kind] ??= this.#hooksOf(methods[kind]);
    this.#hooked.set(Object.defineProperties(collection, hooks), hooks);
  }

  pause(): void {
    this.#watch = undefined;
  }

  /** Adds the items to a watch, both those that were looked up before and those that follow. */
  resume(watch: MutationWatch): void {
    this.#watch = watch;
    for (const item of this.#items) watch.addDeep(item, limits.parts);
  }

  release(): void {
    this.pause();
    if (this.#items.length > 0) this.#items = [];
    if (this.#hooked.size === 0) return;
    for (const collection of this.#hooked.keys()) this.#unhook(collection);
  }

  #hooksOf({ lookups, changes }: typeof methods.map): PropertyDescriptorMap {
    const onLookup = (item: unknown) => {
      if (this.#watch === undefined || !isObject(item) || this.#items.includes(item)) return;
      if (this.#items.length === limits.items) return;
      this.#items.push(item);
      if (!this.#watch.addDeep(item, limits.parts)) this.#watch.addSize(item);
    };
    const onChange = (collection: object) => {
      this.#watch?.add(collection);
      // That covers any further change, and a loop of them must not copy the collection each time.
      if (this.#watch !== undefined) this.#unhook(collection);
    };
    const hook = (name: string, isLookup: boolean): [string, PropertyDescriptor] => [name, {
      configurable: true,
      value(this: object, ...args: unknown[]): unknown {
        if (!isLookup) onChange(this);
        const result: unknown = Reflect.apply(Object.getPrototypeOf(this)[name], this, args);
        if (isLookup) onLookup(result);
        return result;
      },
    }];
    return Object.fromEntries([
      ...lookups.map((name) => hook(name, true)),
      ...changes.map((name) => hook(name, false)),
    ]);
  }

  #unhook(collection: object): void {
    for (const name in this.#hooked.get(collection)) Reflect.deleteProperty(collection, name);
    this.#hooked.delete(collection);
  }
}
