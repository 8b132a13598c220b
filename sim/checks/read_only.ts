// Read-only views of data, for code that is shown the states of running agents. Types alone would
// not do, since a plugin may be JavaScript.

import type { DeepReadonly } from "../../core/data/data.ts";
import { isObject } from "../../core/data/record.ts";
import { ViewError } from "./code_errors.ts";
import { eachView } from "../../core/data/view.ts";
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
 * The read-only methods of arrays that usually visit each item. They run on an array of views,
 * since reading the items through a proxy takes ten times as long.
 */
const arrayReaders: ReadonlySet<unknown> = new Set(
  ([
    "map",
    "flatMap",
    "filter",
    "forEach",
    "every",
    "reduce",
    "toSorted",
    "join",
    "toString",
  ] as const)
    .map((name) => Array.prototype[name]),
);

type Method = (this: object, ...args: unknown[]) => unknown;

/** The key under which a view has its data. No other object has it. */
const dataKey = Symbol("data");

const dataOf = (part: object): object => Reflect.get(part, dataKey) ?? part;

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

/**
 * Calls `act` with built-in functions that read the data behind views. Otherwise `structuredClone`
 * would refuse a view, and `JSON.stringify` would take ten times as long.
 */
export function withBuiltInsForViews<T>(act: () => T): T {
  const { stringify } = JSON;
  JSON.stringify = (value, replacer, space) => {
    // A replacer gets the parts of the value, and must not be able to change them.
    const data = isObject(value) && typeof replacer !== "function" ? dataOf(value) : value;
    return stringify(data, replacer as undefined, space);
  };
  try {
    // The data of a volatile state may hold the views that its handlers have got.
    return withCloning(act, (value) => withoutViews(withoutViews(value, dataOf)));
  } finally {
    JSON.stringify = stringify;
  }
}

/** Makes read-only views of plain data. It caches them, so use one instance for each run. */
export class ReadOnly {
  readonly #shown = new WeakMap<object, object>();
  readonly #traps: ProxyHandler<object> = {
    get: (target, key) => this.#get(target, key),
    set: refuse,
    defineProperty: refuse,
    deleteProperty: refuse,
    setPrototypeOf: refuse,
    preventExtensions: refuse,
  };
  readonly #show = (part: unknown): unknown => this.show(part);

  /**
   * A view of `data`: any change throws a TypeError. The same part always gives the same object.
   */
  show<T>(data: T): DeepReadonly<T>;
  show(part: unknown): unknown {
    if (!isObject(part)) return part;
    // A volatile state holds the handlers' views of the parts of the durable state.
    return this.#shown.get(part) ??
      this.#shown.getOrInsertComputed(
        sourceOf(part),
        (data) => new Proxy(unfrozen(data), this.#traps),
      );
  }

  #get(target: object, key: PropertyKey): unknown {
    if (key === dataKey) return target;
    // The getters and methods of Maps, Sets and bytes work only on the object itself, not on its
    // proxy.
    const value = (target as Record<PropertyKey, unknown>)[key];
    return typeof value === "function"
      ? this.#method(target, key, value as Method)
      : this.show(value);
  }

  /** What a view has in place of a method of its data. */
  #method(target: object, key: PropertyKey, method: Method): unknown {
    if (Array.isArray(target)) {
      if (key === Symbol.iterator) return () => eachView(target, this.#show);
      if (!arrayReaders.has(method)) return method;
      return (...args: unknown[]) => method.apply(target.map(this.#show), args);
    }
    if (target instanceof Map || target instanceof Set) {
      return readers.has(key) ? this.#reader(target, key) : refuse;
    }
    if (target instanceof Uint8Array) return method.bind(target.slice());
    if (target instanceof Date && key !== "constructor") {
      return method.bind(structuredClone(target));
    }
    return method;
  }

  #reader(target: Map<unknown, unknown> | Set<unknown>, key: PropertyKey): unknown {
    const show = this.#show;
    if (key === "has") return (part: unknown) => target.has(part);
    if (key === "get") return (part: unknown) => target instanceof Map ? show(target.get(part)) : 0;
    if (key === "forEach") {
      return (act: (value: unknown, key: unknown) => void) =>
        target.forEach((value: unknown, key: unknown) => act(show(value), show(key)));
    }
    const isPairs = target instanceof Map ? key !== "keys" && key !== "values" : key === "entries";
    if (isPairs) return () => eachView(target.entries(), (pair) => (pair as unknown[]).map(show));
    return () => eachView(key === "keys" ? target.keys() : target.values(), show);
  }
}
