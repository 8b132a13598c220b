// Read-only views of data that other code goes on changing, and that therefore cannot be frozen. A view is a Proxy, made
// when its object is first read, so the cost follows what the reader does and not the size of the data. An object always
// has the same view.
//
// Built-in functions need a real Date and real bytes. So a Date gets setters that refuse a reader, and bytes are left to
// the reader to watch.

import { dateAt, isPlainObject } from "./data.ts";
import { isObject } from "./record.ts";
import { sourceKey, sourceOf, withCloning } from "./view_source.ts";
import { weakField } from "./weak_field.ts";

/** The code that is using views. */
export interface ViewReader {
  /** Throws the error for an attempt to change an object. */
  refuse(object: object, key?: string): never;
  /** Is told each time that it gets an object that nothing protects. */
  watch(object: object): void;
}

// deno-lint-ignore ovid/pure -- It is set only during a call of `readAs`.
let reader: ViewReader | undefined;

/** Calls `act` on behalf of a reader. Without one, `act` may change Dates. */
export function readAs<T>(next: ViewReader | undefined, act: () => T): T {
  const outer = reader;
  reader = next;
  try {
    return act();
  } finally {
    reader = outer;
  }
}

function refuse(object: object, key?: PropertyKey): never {
  reader?.refuse(object, typeof key === "string" ? key : undefined);
  throw new TypeError("Cannot change the durable state in place. Work on a copy");
}

const views = weakField<object>();

/** A proxy of a frozen object could not wrap its parts, so these are proxies of copies. */
// deno-lint-ignore ovid/pure -- A view belongs to its object, and ends with it.
const frozenViews = new WeakMap<object, object>();

/** The frozen object of each such copy. */
const frozenSources = weakField<object>();

const sourceOfTarget = (target: object): object => frozenSources.get(target) ?? target;

/** The view of a value. A primitive, a Date, bytes and what is not plain data are returned as they are. */
export function viewOf<T>(value: T): T {
  if (!isObject(value)) return value;
  return ((Object.isExtensible(value) && views.get(value)) || findView(value)) as T;
}

/** Calls `act` while `state.durable` is a view, which `structuredClone` accepts. */
export function withViewIn<T>(state: { readonly durable?: unknown }, act: () => T): T {
  showView(state);
  try {
    return withCloning(act);
  } finally {
    Object.defineProperty(state, "durable", { value: sourceOf(state.durable) });
  }
}

/** Makes `state.durable` a view, even if that property is read-only. */
export function showView(state: { readonly durable?: unknown }): void {
  Object.defineProperty(state, "durable", { value: viewOf(state.durable) });
}

function findView(object: object): object {
  if (sourceOf(object) !== object) return object;
  if (Array.isArray(object) || isPlainObject(object)) {
    const traps = Array.isArray(object) ? arrayTraps : objectTraps;
    if (!Object.isFrozen(object)) {
      return views.get(object) ?? keep(object, new Proxy(object, traps));
    }
    return frozenViews.getOrInsertComputed(object, () => {
      const copy = Array.isArray(object) ? [...object] : { ...object };
      frozenSources.set(copy, object);
      return new Proxy(copy, traps);
    });
  }
  if (object instanceof Map || object instanceof Set) {
    return views.get(object) ?? keep(object, new Proxy(object, collectionTraps));
  }
  if (object instanceof Date && Object.isExtensible(object)) {
    return keep(object, Object.defineProperties(object, dateSetters));
  }
  if (object instanceof Date || object instanceof Uint8Array) reader?.watch(object);
  return object;
}

function keep(object: object, view: object): object {
  views.set(object, view);
  return view;
}

/** They are not enumerable, so no copy or comparison sees them. */
const dateSetters: PropertyDescriptorMap = Object.fromEntries(
  Object.getOwnPropertyNames(Object.getPrototypeOf(dateAt(0)))
    .filter((name) => name.startsWith("set")).map((name) => [name, {
      configurable: true,
      value(this: object, ...args: unknown[]): unknown {
        reader?.refuse(this);
        return Reflect.apply(Object.getPrototypeOf(this)[name], this, args);
      },
    }]),
);

type Parts = Record<PropertyKey, unknown>;

/** A write that would change nothing is allowed, as in a small state, which is compared. */
const objectTraps: ProxyHandler<object> = {
  get: (target, key) => key === sourceKey ? sourceOfTarget(target) : viewOf((target as Parts)[key]),
  getOwnPropertyDescriptor(target, key) {
    const property = Reflect.getOwnPropertyDescriptor(target, key);
    if (isObject(property?.value)) property.value = viewOf(property.value);
    return property;
  },
  set: (target, key, value) =>
    (Object.hasOwn(target, key) && Object.is((target as Parts)[key], sourceOf(value))) ||
    refuse(sourceOfTarget(target), key),
  deleteProperty: (target, key) =>
    !Object.hasOwn(target, key) || refuse(sourceOfTarget(target), key),
  defineProperty: (target, key) => refuse(sourceOfTarget(target), key),
  setPrototypeOf: (target) => refuse(sourceOfTarget(target)),
  preventExtensions: (target) => refuse(sourceOfTarget(target)),
};

type Method = (this: object, ...args: unknown[]) => unknown;

/** Calls a method on the data behind a view. */
const callOn = (view: object, name: PropertyKey, ...args: unknown[]): unknown =>
  (sourceOf(view) as Record<PropertyKey, Method>)[name]?.(...args);

const viewsOf = (list: unknown): unknown[] => (list as unknown[]).map((item) => viewOf(item));

const eachView = (items: unknown, show: (item: unknown) => unknown): Iterable<unknown> =>
  ((items as Iterable<unknown>)[Symbol.iterator]() as IteratorObject<unknown>).map(show);

/** A method that calls a function for each item. */
const visiting = (name: string, show = (result: unknown) => result): Method =>
  function (visit, self) {
    const each = (item: unknown, key: unknown) =>
      (visit as Method).call(self as object, viewOf(item), viewOf(key), this);
    return show(callOn(this, name, each));
  };

/** A method whose first argument may be a view. */
const lookingUp = (name: string): Method =>
  function (item, ...rest) {
    return viewOf(callOn(this, name, sourceOf(item), ...rest));
  };

const iterating = (name: PropertyKey, show: (item: unknown) => unknown): Method =>
  function () {
    return eachView(callOn(this, name), show);
  };

const methodsOf = (
  methods: Record<PropertyKey, Method>,
): Readonly<Record<PropertyKey, Method | undefined>> => Object.setPrototypeOf(methods, null);

/** The built-in methods work on a proxy too, but many times more slowly. */
const arrayMethods = methodsOf({
  ...Object.fromEntries([
    ...["some", "every", "forEach", "map", "findIndex", "findLastIndex"]
      .map((name) => [name, visiting(name)]),
    ...["includes", "indexOf", "lastIndexOf"].map((name) => [name, lookingUp(name)]),
  ]),
  find: visiting("find", viewOf),
  findLast: visiting("findLast", viewOf),
  filter: visiting("filter", viewsOf),
  [Symbol.iterator]: iterating("values", viewOf),
});

const arrayTraps: ProxyHandler<object> = {
  ...objectTraps,
  get(target, key) {
    if (key === sourceKey) return sourceOfTarget(target);
    const part = (target as Parts)[key];
    return typeof part === "function" ? arrayMethods[key] ?? part : viewOf(part);
  },
};

type Collection = Map<unknown, unknown> & Set<unknown>;

/** A method that changes a Map or a Set, unless `isNeedless` says that this call would not. */
const changing = (
  name: string,
  isNeedless: (collection: Collection, key: unknown, value: unknown) => boolean,
): Method =>
  function (...args) {
    const collection = sourceOf(this) as Collection;
    const [key, value] = args.map(sourceOf);
    if (!isNeedless(collection, key, value)) refuse(collection);
    return viewOf(callOn(this, name, key, value));
  };

/** The built-in methods of Maps and Sets refuse a proxy. */
const collectionMethods = methodsOf({
  get: lookingUp("get"),
  has: lookingUp("has"),
  forEach: visiting("forEach"),
  keys: iterating("keys", viewOf),
  values: iterating("values", viewOf),
  entries: iterating("entries", viewsOf),
  [Symbol.iterator]() {
    return eachView(sourceOf(this), this instanceof Map ? viewsOf : viewOf);
  },
  set: changing("set", (map, key, value) => map.has(key) && Object.is(map.get(key), value)),
  add: changing("add", (set, item) => set.has(item)),
  delete: changing("delete", (collection, key) => !collection.has(key)),
  clear: changing("clear", ({ size }) => size === 0),
  getOrInsert: changing("getOrInsert", (map, key) => map.has(key)),
  getOrInsertComputed: changing("getOrInsertComputed", (map, key) => map.has(key)),
});

const collectionTraps: ProxyHandler<object> = {
  ...objectTraps,
  get(target, key) {
    if (key === sourceKey) return target;
    const part = (target as Parts)[key];
    if (typeof part !== "function" || key === "constructor") return viewOf(part);
    const isSetOperation = target instanceof Set && Object.hasOwn(Set.prototype, key);
    return collectionMethods[key] ?? (isSetOperation ? onViewsOf(target, part as Method) : part);
  },
};

/** Runs a method such as `union` on a Set of views, so that its result has no unprotected item. */
const onViewsOf = (set: Set<unknown>, method: Method): Method => (...args) =>
  method.apply(new Set(eachView(set, viewOf)), args);
