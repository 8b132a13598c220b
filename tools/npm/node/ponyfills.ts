// What Ovid uses of JavaScript and Node 20 lacks. The bundler puts these in place of the originals, so that nothing
// global changes. A name with a dot stands for a static member; `Map#getOrInsert` for a method, which takes its `this` first.

function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  let index = 0;
  for (const item of items) getOrInsertComputed(groups, keyOf(item, index++), () => []).push(item);
  return groups;
}

function groupInObject<T>(items: Iterable<T>, keyOf: (item: T, index: number) => PropertyKey) {
  return Object.setPrototypeOf(Object.fromEntries(groupBy(items, keyOf)), null);
}

function withResolvers() {
  let settlers = {};
  const promise = new Promise((resolve, reject) => settlers = { resolve, reject });
  return { promise, ...settlers };
}

/** Escapes more than the original, to the same effect. */
function escape(text: string): string {
  const code = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replaceAll(/^\w|\W/g, code);
}

async function fromAsync<T>(
  items: AsyncIterable<T> | Iterable<T>,
  map: (item: T, index: number) => unknown = (item) => item,
): Promise<unknown[]> {
  const all: unknown[] = [];
  for await (const item of items) all.push(await map(item, all.length));
  return all;
}

function getOrInsertComputed<K, V>(map: Map<K, V>, key: K, compute: (key: K) => V): V {
  const found = map.get(key);
  if (found !== undefined || map.has(key)) return found as V;
  const value = compute(key);
  map.set(key, value);
  return value;
}

const getOrInsert = <K, V>(map: Map<K, V>, key: K, value: V): V =>
  getOrInsertComputed(map, key, () => value);

type Test<T> = (item: T, index: number) => unknown;

function* map<T>(items: Iterable<T>, change: Test<T>): Generator<unknown> {
  let index = 0;
  for (const item of items) yield change(item, index++);
}

function* filter<T>(items: Iterable<T>, test: Test<T>): Generator<T, undefined> {
  let index = 0;
  for (const item of items) if (test(item, index++)) yield item;
}

function* flatMap<T>(items: Iterable<T>, change: (item: T, index: number) => Iterable<unknown>) {
  let index = 0;
  for (const item of items) yield* change(item, index++);
}

function* take<T>(items: Iterable<T>, count: number): Generator<T> {
  let left = count;
  if (left <= 0) return;
  for (const item of items) {
    yield item;
    if (--left <= 0) return;
  }
}

const drop = <T>(items: Iterable<T>, count: number): Iterable<T> =>
  filter(items, (_, index) => index >= count);

function find<T>(items: Iterable<T>, test: Test<T>): T | undefined {
  const [first] = filter(items, test);
  return first;
}

function some<T>(items: Iterable<T>, test: Test<T>): boolean {
  for (const _ of filter(items, test)) return true;
  return false;
}

function reduce<T>(
  items: Iterable<T>,
  add: (sum: T, item: T, index: number) => T,
  ...initial: T[]
): T {
  let [sum] = initial;
  let index = 0;
  for (const item of items) {
    sum = index === 0 && initial.length === 0 ? item : add(sum as T, item, index);
    index++;
  }
  if (index + initial.length === 0) {
    throw new TypeError("Cannot reduce an empty iterator without an initial value");
  }
  return sum as T;
}

const every = <T>(items: Iterable<T>, test: Test<T>): boolean =>
  !some(items, (item, index) => !test(item, index));
const toArray = <T>(items: Iterable<T>): T[] => [...items];

const union = <T>(a: Set<T>, b: Set<T>): Set<T> => new Set([...a, ...b.keys()]);
const difference = <T>(a: Set<T>, b: Set<T>): Set<T> => new Set(filter(a, (item) => !b.has(item)));
const isSubsetOf = <T>(a: Set<T>, b: Set<T>): boolean => every(a, (item) => b.has(item));
const isSupersetOf = <T>(a: Set<T>, b: Set<T>): boolean => every(b.keys(), (item) => a.has(item));
const isDisjointFrom = <T>(a: Set<T>, b: Set<T>): boolean => !some(a, (item) => b.has(item));

/** In the order of the smaller set, like the original. */
function intersection<T>(a: Set<T>, b: Set<T>): Set<T> {
  const [smaller, larger] = a.size <= b.size ? [a, b] : [b, a];
  return new Set(filter(smaller.keys(), (item) => larger.has(item)));
}

const toHex = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

// Node has had both symbols since 20.4. These are the ones that the bundler's `using` falls back on.
const dispose: symbol = Symbol.dispose ?? Symbol.for("Symbol.dispose");
const asyncDispose: symbol = Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose");

/** The method of an object that may be missing, for a call in an optional chain. */
export function methodIfThere(ponyfill: (self: unknown) => unknown, self: unknown) {
  return self === undefined || self === null ? undefined : ponyfill.bind(undefined, self);
}

export {
  asyncDispose as "Symbol.asyncDispose",
  difference as "Set#difference",
  dispose as "Symbol.dispose",
  drop as "IteratorObject#drop",
  escape as "RegExp.escape",
  every as "IteratorObject#every",
  filter as "IteratorObject#filter",
  find as "IteratorObject#find",
  flatMap as "IteratorObject#flatMap",
  fromAsync as "Array.fromAsync",
  getOrInsert as "Map#getOrInsert",
  getOrInsert as "WeakMap#getOrInsert",
  getOrInsertComputed as "Map#getOrInsertComputed",
  getOrInsertComputed as "WeakMap#getOrInsertComputed",
  groupBy as "Map.groupBy",
  groupInObject as "Object.groupBy",
  intersection as "Set#intersection",
  isDisjointFrom as "Set#isDisjointFrom",
  isSubsetOf as "Set#isSubsetOf",
  isSupersetOf as "Set#isSupersetOf",
  map as "IteratorObject#map",
  reduce as "IteratorObject#reduce",
  some as "IteratorObject#some",
  take as "IteratorObject#take",
  toArray as "IteratorObject#toArray",
  toHex as "Uint8Array#toHex",
  union as "Set#union",
  withResolvers as "Promise.withResolvers",
};
