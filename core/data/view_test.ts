// A view must read as its data do. The model is a second copy of the data, which no view has touched.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { immerFreeze } from "../../tests/rigs/immer_freeze.ts";
import { testSeed } from "../../tests/rigs/seed.ts";
import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../random.ts";
import { isObject } from "./record.ts";
import { viewOf } from "./view.ts";
import { withCloning } from "./view_source.ts";

const primitives = [0, -0, 1, 2, -1, NaN, "", "a", "k0", true, null, undefined];

/** Draws data in which some objects occur twice. */
function drawData(random: Random): object {
  const made: object[] = [];
  const draw = (depth: number): unknown => {
    if (depth < 3 && random() < 0.3) return pick(random, primitives);
    if (made.length > 0 && random() < 0.1) return pick(random, made);
    const length = depth === 0 ? 0 : randomInteger(random, 0, 4);
    const parts = () => Array.from({ length }, () => draw(depth - 1));
    const named = () => parts().map((part, at) => [`k${at}`, part]);
    const object = pick(random, [
      parts,
      () => Object.assign(parts(), { length: length + 1 }),
      () => Object.fromEntries(named()),
      () => Object.setPrototypeOf(Object.fromEntries(named()), null),
      () => new Map(named().map(([name, part]) => [random() < 0.3 ? draw(0) : name, part])),
      () => new Set(parts()),
      () => new Date(randomInteger(random, 0, 2e9) * 1000),
      () => Uint8Array.of(length),
    ])();
    return made.push(object), object;
  };
  return { a: draw(3), b: draw(3), c: [draw(2), draw(2)] };
}

function partsOf(object: object): unknown[] {
  if (object instanceof Map || object instanceof Set) return [...object.entries()].flat();
  return Object.values(object);
}

function objectsIn(root: object): object[] {
  const objects = new Set([root]);
  for (const object of objects) partsOf(object).filter(isObject).forEach((it) => objects.add(it));
  return [...objects];
}

/** Describes a result. An object of the data shows as its number, so a copy or an unprotected part differs from it. */
function describe(value: unknown, objects: object[]): unknown {
  if (typeof value === "function") return "a function";
  if (!isObject(value)) return Object.is(value, -0) ? "-0" : value;
  if (objects.includes(value)) return `object ${objects.indexOf(value)}`;
  if (value instanceof Date) return value.toISOString();
  const parts = value instanceof Iterator ? [...value] : partsOf(value);
  const kind = value instanceof Iterator ? "iterator" : Object.prototype.toString.call(value);
  const keys = value instanceof Iterator ? [] : Object.keys(value);
  return [kind, keys.join(), ...parts.map((part) => describe(part, objects))];
}

/** Draws its own arguments. `any` draws a part of the object, another object of the data, or a primitive. */
type Operation = (object, draws: { random: Random; any: () => unknown }) => unknown;

const changing =
  /^(set|add$|delete|clear|getOrInsert|push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|__|constructor)/;
const visiting = /^(some|every|forEach|map|flatMap|filter|find|reduce|toSorted)/;
const combining = /^(union|intersection|difference|symmetric|is(Sub|Super|Disjoint))/;
const slicing = /^(at|slice|flat|with|toSpliced)$/;

/** Calls a method, and gives its result and the arguments of each callback. */
const calling = (key: string | symbol): Operation => (object, { random, any }) => {
  const name = String(key);
  const calls: unknown[] = [];
  const index = () => randomInteger(random, -3, 4);
  function visit(this: unknown, ...args: unknown[]) {
    calls.push([this, ...args]);
    return name === "toSorted" ? index() : any();
  }
  const args = visiting.test(name)
    ? [visit, any()]
    : combining.test(name)
    ? [new Set([any(), any(), any()])]
    : slicing.test(name)
    ? [index(), index(), any()]
    : name.startsWith("toLocale")
    ? ["en"]
    : key === Symbol.toPrimitive
    ? [pick(random, ["number", "string"])]
    : [any(), index()];
  return [object[key](...args.slice(0, randomInteger(random, 1, 3))), calls];
};

/** The methods of a class that change nothing, by reflection, so that those of a later engine are tested too. */
const methodsOf = ({ name, prototype }): [string, Operation][] =>
  Reflect.ownKeys(prototype).filter((key) =>
    !changing.test(String(key)) &&
    typeof Object.getOwnPropertyDescriptor(prototype, key)?.value === "function"
  ).map((key) => [`${name}.${String(key)}`, calling(key)]);

const ofAll: Record<string, Operation> = {
  keys: (object) => [Object.keys(object), Object.values(object), Object.entries(object)],
  descriptors: (object) => Object.values(Object.getOwnPropertyDescriptors(object)),
  "for in"(object) {
    const names = [];
    for (const name in object) names.push(name);
    return names;
  },
  lookups: (object) =>
    ["k0", "k3", 0, 3, "length", "size"].map((key) => [
      object[key],
      key in object,
      Object.hasOwn(object, key),
    ]),
  spread: (object) => [{ ...object }, Object.assign({}, object)],
  JSON: (object) => JSON.stringify(object),
  structuredClone: (object, { any }) => structuredClone([object, { other: any() }]),
  kind: (object) => [
    Array.isArray(object),
    object.constructor?.name,
    Object.getPrototypeOf(object) === null,
    Object.prototype.toString.call(object),
  ],
  locks: (object) =>
    [Object.isExtensible, Object.isSealed, Object.isFrozen].map((is) => is(object)),
  identity: (object, { any }) => [object === any(), new Map([[object, 1]]).get(any())],
};

const ofIterables: Record<string, Operation> = {
  items: (object) => [[...object], Array.from(object), new Set(object), [].concat(object)],
  "early exit"(object, { random }) {
    const items = object[pick(random, [Symbol.iterator, "keys", "values", "entries"])]();
    const [first] = items;
    for (const _ of items) break;
    return [first, items.next(), items.take(1).toArray(), [...items]];
  },
  "as an argument": (object, { any }) =>
    object instanceof Set
      ? [new Set([any(), any()]).union(object), new Set([any()]).isSubsetOf(object)]
      : [[object].flat(2), Array.prototype.slice.call(object), Map.groupBy(object, any)],
};

/** The names and operations for each class. */
const operations = new Map([Array, Map, Set, Date, Object].map((kind) => [kind, [
  ...methodsOf(kind),
  ...Object.entries({ ...ofAll, ...kind !== Date && kind !== Object && ofIterables }),
]]));

/**
 * What a handler may do to a view besides reading it. No array is sealed without items: V8 would take it for frozen,
 * despite its writable length.
 */
const locks = [
  Object.freeze,
  (object) => Object.keys(object).length > 0 && Object.seal(object),
  (object) => !Array.isArray(object) && Object.preventExtensions(object),
  (object) => immerFreeze(object, "assign"),
  (object) => immerFreeze(object, "define"),
];

/** What `apply` may do to the data behind a view. */
const change: Operation = (object, { random }) => {
  const adds = random() < 0.5;
  if (random() < 0.2) return void Object.freeze(object);
  if (Array.isArray(object)) return void (adds ? object.push({}) : object.pop());
  if (object instanceof Map) return void (adds ? object.set("k0", {}) : object.delete("k1"));
  if (object instanceof Set) return void (adds ? object.add({}) : object.clear());
  if (object instanceof Date) return object.setTime(0);
  return void (adds ? object.k0 = {} : delete object.k1);
};

function outcomeOf(operation: Operation, root: object, at: number, seed: bigint): unknown {
  const random = seededRandom(seed);
  const objects = objectsIn(root);
  const parts = partsOf(objects[at]);
  const any = () => pick(random, pick(random, [parts, parts, objects, primitives]));
  let result: unknown;
  try {
    result = withCloning(() => operation(objects[at], { random, any }));
  } catch (error) {
    return `throws ${error.name}`;
  }
  return describe(result, objects);
}

Deno.test("drawn operations give the same results on a view as on plain data", () => {
  const unproven = new Set([...operations.values()].flat().map(([name]) => name));
  for (let run = 0; run < 150; run++) {
    const seed = deriveSeed(BigInt(testSeed), `run ${run}`);
    const [data, model] = [drawData(seededRandom(seed)), drawData(seededRandom(seed))];
    const random = seededRandom(deriveSeed(seed, "operations"));
    for (let round = 0; round < 100; round++) {
      const objects = objectsIn(model);
      const at = randomInteger(random, 0, objects.length - 1);
      const [kind, choices] = operations.entries().find(([kind]) => objects[at] instanceof kind) ??
        [Object, Object.entries(ofAll)];
      const chance = random();
      const [name, operation] = chance < 0.05
        ? ["change", change]
        : chance < 0.08
        ? ["lock", (object, { random }) => pick(random, locks)(object)]
        : pick(random, choices);
      // A Date has setters of its own, which show in these two.
      if (kind === Date && (name === "descriptors" || name === "locks")) continue;
      const draws = deriveSeed(seed, `round ${round}`);
      const expected = outcomeOf(operation, model, at, draws);
      const actual = outcomeOf(operation, name === "change" ? data : viewOf(data), at, draws);
      assertEquals(actual, expected, `${name}, in run ${run}, round ${round}`);
      if (!String(expected).startsWith("throws")) unproven.delete(name);
    }
  }
  assertEquals([...unproven], []);
});

Deno.test("an iterator of a view goes on after a break", () => {
  for (const data of [[1, 2, 3], new Set([1, 2, 3]), new Map([[1, 1], [2, 2], [3, 3]])]) {
    const items = viewOf(data)[Symbol.iterator]();
    for (const _ of items) break;
    assertEquals([...items], [...data].slice(1));
  }
});

Deno.test("a frozen view keeps its parts, which still refuse a change", () => {
  const data = { list: [{ n: 1 }], map: new Map([[1, { n: 1 }]]), set: new Set([1]) };
  const { list, map, set, list: [row] } = viewOf(data);
  for (const view of [viewOf(data), list, map, set]) Object.freeze(view);
  assert(viewOf(data).list === list && list[0] === row);
  const changes = [
    () => list[0].n++,
    () => Object.getOwnPropertyDescriptor(list, 0).value.n++,
    () => Object.defineProperty(row, "n", { value: 2 }),
    () => Object.defineProperty(row, "n", { enumerable: false }),
    () => map.get(1).n++,
    () => map.set(2, 2),
    () => set.clear(),
  ];
  for (const change of changes) assertThrows(change, TypeError, "in place");
});

Deno.test("a view is printed as its data are", () => {
  const data = { list: [{ n: 1 }], map: new Map([[1, new Set([2])]]) };
  for (const print of [inspect, Deno.inspect]) {
    assertEquals(print(viewOf(data)), print(data));
    assertEquals(print({ ...viewOf(data) }), print(data));
  }
});
