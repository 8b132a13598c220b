// Read-only views of data that other code goes on changing, and that therefore cannot be frozen. A view is a Proxy, made
// when its object is first read, so the cost follows what the reader does and not the size of the data. An object always
// has the same view.
//
// Built-in functions need a real Date and real bytes. So a Date gets setters that refuse a reader, and bytes are left to
// the reader to watch, as is an instance of a class.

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

/** The views of objects that were not extensible when they were first read, and so may refuse a weak field. */
// deno-lint-ignore ovid/pure -- A view belongs to its object, and ends with it.
const frozenViews = new WeakMap<object, object>();

/** The view of a value. A primitive, a Date, bytes and what is not plain data are returned as they are. */
export function viewOf<T>(value: T): T {
  if (!isObject(value)) return value;
  return (views.get(value) ?? findView(value)) as T;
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
  if (Array.isArray(object) || isPlainObject(object) || isCollection(object)) {
    return Object.isExtensible(object)
      ? keep(object, newView(object))
      : frozenViews.getOrInsertComputed(object, newView);
  }
  if (object instanceof Date && Object.isExtensible(object)) {
    return keep(object, Object.defineProperties(object, dateSetters));
  }
  reader?.watch(object);
  return object;
}

function keep(object: object, view: object): object {
  views.set(object, view);
  return view;
}

/**
 * Setters for a Date that refuse the reader of a view. They are not enumerable, so no copy or
 * comparison sees them.
 */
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

type Collection = Map<unknown, unknown> & Set<unknown>;

const isCollection = (object: object): boolean => object instanceof Map || object instanceof Set;

/** The prototype of targets. `console.log` bypasses the traps of a proxy, and would show its empty target. */
const printing: object = {
  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return sourceOf(this);
  },
};

function newView(source: object): object {
  const target: object = Array.isArray(source)
    ? Object.setPrototypeOf([], printing)
    : Object.create(printing);
  return new Proxy(target, new ViewTraps(source));
}

/**
 * The traps of one view. A proxy must give the properties of a frozen target as they are, so the data cannot be the
 * target: their parts would be unprotected. The target is empty instead, and gets views of the parts when the data are
 * frozen.
 *
 * A view allows what the comparison of a small state allows: a write that changes nothing, and freezing.
 */
class ViewTraps implements ProxyHandler<object> {
  readonly #source: Parts;

  constructor(source: object) {
    this.#source = source as Parts;
  }

  get(_target: object, key: PropertyKey): unknown {
    const source = this.#source;
    if (key === sourceKey) return source;
    const part = source[key];
    return typeof part === "function" ? methodOf(source, key, part as Method) : viewOf(part);
  }

  /** Also updates the target's property, wherever the engine demands that the two agree. */
  getOwnPropertyDescriptor(target: object, key: PropertyKey): PropertyDescriptor | undefined {
    const property = Reflect.getOwnPropertyDescriptor(this.#source, key);
    if (property === undefined) return void Reflect.deleteProperty(target, key);
    if (isObject(property.value)) property.value = viewOf(property.value);
    if (property.configurable) return property;
    // A writable length may differ, and setting it would allocate the items.
    const isOpenLength = key === "length" && property.writable && Array.isArray(target);
    if (!isOpenLength) Object.defineProperty(target, key, property);
    return property;
  }

  has(target: object, key: PropertyKey): boolean {
    return key in this.#source || this.#hasOwn(target, key);
  }

  ownKeys(target: object): (string | symbol)[] {
    // Data that are not extensible can still lose a property.
    if (!Object.isExtensible(target)) {
      for (const key of Reflect.ownKeys(target)) {
        if (!Object.hasOwn(this.#source, key)) Reflect.deleteProperty(target, key);
      }
    }
    return Reflect.ownKeys(this.#source);
  }

  getPrototypeOf(): object | null {
    return Object.getPrototypeOf(this.#source);
  }

  isExtensible(target: object): boolean {
    return Object.isExtensible(this.#source) || !this.preventExtensions(target);
  }

  preventExtensions(target: object): boolean {
    if (!Object.isExtensible(target)) return true;
    const source = Object.preventExtensions(this.#source);
    for (const key of Reflect.ownKeys(source)) {
      const property = this.getOwnPropertyDescriptor(target, key);
      if (property?.configurable) Object.defineProperty(target, key, property);
    }
    Object.setPrototypeOf(target, Object.getPrototypeOf(source));
    return Reflect.preventExtensions(target);
  }

  defineProperty(target: object, key: PropertyKey, property: PropertyDescriptor): boolean {
    const source = this.#source;
    const onlyLocks = Object.hasOwn(source, key) &&
      Object.keys(property).every((name) => name === "configurable" || name === "writable");
    if (!onlyLocks && !locksCollection(source, key, property.value)) refuse(source, key);
    return Reflect.defineProperty(source, key, property) && this.#hasOwn(target, key);
  }

  set(_target: object, key: PropertyKey, value: unknown): boolean {
    const source = this.#source;
    if (locksCollection(source, key, value)) return Reflect.set(source, key, value);
    return (Object.hasOwn(source, key) && Object.is(source[key], sourceOf(value))) ||
      refuse(source, key);
  }

  deleteProperty(target: object, key: PropertyKey): boolean {
    return !this.#hasOwn(target, key) || refuse(this.#source, key);
  }

  setPrototypeOf(): boolean {
    return refuse(this.#source);
  }

  /** Like `Object.hasOwn` of the data, and updates the target's property. */
  #hasOwn(target: object, key: PropertyKey): boolean {
    return this.getOwnPropertyDescriptor(target, key) !== undefined;
  }
}

/** Immer freezes a Map or a Set by giving it methods of its own, which throw. */
export const locksCollection = (object: object, key: PropertyKey, value: unknown): boolean =>
  typeof value === "function" && isCollection(object) &&
  (key === "set" || key === "add" || key === "delete" || key === "clear");

/** What a view has in place of a method of its data. */
function methodOf(source: object, key: PropertyKey, method: Method): Method {
  if (key === "constructor" || Object.hasOwn(source, key)) return method;
  if (Array.isArray(source)) return arrayMethods[key] ?? method;
  if (!isCollection(source)) return method;
  const isSetOperation = source instanceof Set && Object.hasOwn(Set.prototype, key);
  return collectionMethods[key] ?? (isSetOperation ? onViewsOf(source, method) : method);
}

type Method = (this: object, ...args: unknown[]) => unknown;

/** Calls a method on the data behind a view. */
const callOn = (view: object, name: PropertyKey, ...args: unknown[]): unknown =>
  (sourceOf(view) as Record<PropertyKey, Method>)[name]?.(...args);

const viewsOf = (list: unknown): unknown[] => (list as unknown[]).map((item) => viewOf(item));

const iteratorPrototype: object = Object.getPrototypeOf(Object.getPrototypeOf([].values()));

/** Like a built-in iterator, and unlike a generator, the result has no `return`, so a `break` does not end it. */
export function eachView(
  items: unknown,
  show: (item: unknown) => unknown,
): IterableIterator<unknown> {
  const inner = (items as Iterable<unknown>)[Symbol.iterator]();
  const outer: IterableIterator<unknown> = Object.create(iteratorPrototype);
  outer.next = () => {
    const step = inner.next();
    return step.done ? step : { value: show(step.value), done: false };
  };
  return outer;
}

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

/** Runs a method such as `union` on a Set of views, so that its result has no unprotected item. */
const onViewsOf = (set: Set<unknown>, method: Method): Method => (...args) =>
  method.apply(new Set(eachView(set, viewOf)), args);
