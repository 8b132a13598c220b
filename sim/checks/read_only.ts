// Read-only views of data, for code that is shown the states of running agents. Types alone would
// not do, since a plugin may be JavaScript.

import type { DeepReadonly } from "../../core/data/data.ts";
import { isObject } from "../../core/data/record.ts";
import { ViewError } from "./code_errors.ts";
import { sourceOf, withCloning, withoutViews } from "../../core/data/view_source.ts";

/** The read-only methods of Maps and Sets, which return parts of them. */
const readers: ReadonlySet<PropertyKey> = new Set([
  "get",
  "has",
  "keys",
  "values",
  "entries",
  "forEach",
  Symbol.iterator,
]);

/**
 * A shallow, unfrozen copy of frozen data. A proxy of a frozen target could not wrap its
 * properties, and the copy never goes stale.
 */
function unfrozen(data: object): object {
  if (
    !Object.isFrozen(data) || data instanceof Map || data instanceof Set || data instanceof Date
  ) return data;
  return Array.isArray(data) ? [...data] : { ...data };
}

function refuse(): never {
  throw new ViewError("Cannot change the state of an agent: it is here to be looked at");
}

/** Makes read-only views of plain data. It caches them, so use one instance for each run. */
export class ReadOnly {
  readonly #shown = new WeakMap<object, object>();
  /** The data behind each view. */
  readonly #originals = new WeakMap<object, object>();
  readonly #traps: ProxyHandler<object> = {
    get: (target, key) => this.#get(target, key),
    set: refuse,
    defineProperty: refuse,
    deleteProperty: refuse,
    setPrototypeOf: refuse,
    preventExtensions: refuse,
  };

  /**
   * A view of `data`: any change throws a TypeError. The same part always gives the same object.
   */
  show<T>(data: T): DeepReadonly<T>;
  show(part: unknown): unknown {
    // A volatile state holds the handlers' views of the parts of the durable state.
    const data = sourceOf(part);
    if (!isObject(data)) return data;
    return this.#shown.getOrInsertComputed(data, () => {
      const view = new Proxy(unfrozen(data), this.#traps);
      this.#originals.set(view, data);
      return view;
    });
  }

  /**
   * Calls `act` with a `structuredClone` that accepts views. The built-in one refuses any proxy.
   */
  withCloning<T>(act: () => T): T {
    const source = (part: object) => this.#originals.get(part) ?? part;
    // The data of a volatile state may hold the views that its handlers have got.
    return withCloning(act, (value) => withoutViews(withoutViews(value, source)));
  }

  #get(target: object, key: PropertyKey): unknown {
    // The methods of Maps, Sets and bytes work only on the object itself, not on its proxy.
    const value: unknown = Reflect.get(target, key, target);
    if (target instanceof Map || target instanceof Set) {
      if (typeof value !== "function") return value;
      return readers.has(key) ? this.#reader(target, key) : refuse;
    }
    if (target instanceof Uint8Array) {
      return typeof value === "function" ? value.bind(target.slice()) : value;
    }
    if (target instanceof Date && typeof value === "function" && key !== "constructor") {
      return value.bind(structuredClone(target));
    }
    return typeof value === "function" ? value : this.show(value);
  }

  #reader(target: Map<unknown, unknown> | Set<unknown>, key: PropertyKey): unknown {
    const show = (part: unknown) => this.show(part);
    if (key === "has") return (part: unknown) => target.has(part);
    if (key === "get") return (part: unknown) => target instanceof Map ? show(target.get(part)) : 0;
    if (key === "forEach") {
      return (act: (value: unknown, key: unknown) => void) =>
        target.forEach((value: unknown, key: unknown) => act(show(value), show(key)));
    }
    const isPairs = target instanceof Map ? key !== "keys" && key !== "values" : key === "entries";
    const parts = key === "keys" ? target.keys() : key === "values" ? target.values() : target;
    return () => isPairs ? this.#pairs(target.entries()) : this.#parts(parts);
  }

  // Generators are methods: V8 makes a prototype and a hidden class for each generator function.
  *#parts(parts: Iterable<unknown>): Generator<unknown> {
    for (const part of parts) yield this.show(part);
  }

  *#pairs(pairs: Iterable<[unknown, unknown]>): Generator<unknown> {
    for (const [key, value] of pairs) yield [this.show(key), this.show(value)];
  }
}
