// Copies large plain data in small steps, so that a box can answer in between. The steps are JSON, so one agent can send
// them to another. The copy shares its strings with the original, which makes it much cheaper than a copy by text.

import { type Data, fromJsonValue, type Json, setProperty, toJsonValue } from "./data.ts";
import { borrow, type ForeignStep, hasFields, isForeign, lend } from "./foreign.ts";
import { link, type Reading, type Sharing, sharingFor } from "./sharing.ts";
import { countDown, partsAtOnceMax } from "./slices.ts";

const empty = { map: () => new Map(), set: () => new Set(), array: () => [], object: () => ({}) };

/** Begins a collection of that kind, adds a small item to the innermost collection, or ends that collection. */
export type CopyStep = keyof typeof empty | readonly [item: Json] | ForeignStep | null;

/** A copy in progress: a list around the data, then the unfinished collections from the outermost to the innermost. */
export type Copy = [Data[], ...object[]] & Reading;

/** Ends the copy of a cycle, in data whose shared objects are not kept. */
const depthMax = 10_000;

/** A collection whose items are being copied. */
interface Open {
  readonly items: Iterator<unknown>;
  /** Whether each item is a key and its value. Such a pair is copied like an array, but is no object of the data. */
  readonly hasPairs: boolean;
  readonly sharing: Sharing | undefined;
}

/** The steps that make a copy. The data must not change while they are taken. */
export function* copySteps(data: unknown): Generator<CopyStep, void> {
  // With recursion, each step would pass through one generator for each collection around it.
  const open: Open[] = [];
  yield begin(open, data, undefined);
  for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
    const { done, value } = top.items.next();
    if (done) {
      open.pop();
      yield null;
    } else if (top.hasPairs) yield beginPair(open, value as unknown[], top.sharing);
    else yield begin(open, value, top.sharing);
  }
}

/** The step that copies a small value, or that begins a large one, which is then open. */
function begin(open: Open[], data: unknown, outer: Sharing | undefined): CopyStep {
  const sharing = sharingFor(data, outer);
  if (sharing?.has(data as object) || countDown(data, partsAtOnceMax) > 0) {
    return [toJsonValue(data, 0, sharing) as Json];
  }
  if (sharing === undefined && open.length > depthMax) {
    throw new RangeError(`Cannot copy data nested deeper than ${depthMax}`);
  }
  if (typeof data === "object") sharing?.meet(data as object);
  const kind = kindOf(data);
  if (!isForeign(data) || hasFields(data)) {
    const items = itemsIn(data as object)[Symbol.iterator]();
    open.push({ items, hasPairs: kind === "map" || kind === "object", sharing });
  }
  return isForeign(data) ? lend(data as WeakKey) : kind;
}

function beginPair(open: Open[], pair: unknown[], sharing: Sharing | undefined): CopyStep {
  if (countDown(pair, partsAtOnceMax) > 0) {
    return [[toJsonValue(pair[0], 1, sharing), toJsonValue(pair[1], 1, sharing)] as Json];
  }
  open.push({ items: pair.values(), hasPairs: false, sharing });
  return "array";
}

function kindOf(collection: unknown): keyof typeof empty {
  if (collection instanceof Map) return "map";
  if (collection instanceof Set) return "set";
  return Array.isArray(collection) ? "array" : "object";
}

/** Carries out a step. After the last one, {@linkcode endCopy} gives the data. */
export function takeStep(copy: Copy, step: CopyStep): void {
  if (typeof step === "string") return void copy.push(empty[step]());
  if (step !== null && "foreign" in step) {
    const value = borrow(step);
    return hasFields(value) ? void copy.push(value) : addItem(copy.at(-1) as object, value);
  }
  const item = step === null ? copy.pop() : fromJsonValue(step[0], 0, copy);
  addItem(copy.at(-1) as object, item);
}

/** The data of a copy that has taken all of its steps. Pauses if it has shared objects. */
export function* endCopy(copy: Copy): Generator<void, Data> {
  if (copy.hasReferences) yield* link(copy[0]);
  return copy[0][0];
}

/** Like `copyData`, with pauses. The data must not change meanwhile. */
export function* copyInSlices<T>(data: T): Generator<void, T> {
  const copy: Copy = [[]];
  let steps = 0;
  for (const step of copySteps(data)) {
    takeStep(copy, step);
    if (++steps % partsAtOnceMax === 0) yield;
  }
  return (yield* endCopy(copy)) as T;
}

/** The items of an array, a Set, a Map or an object. Those of the last two are pairs of key and value. */
export function itemsIn(collection: object): Iterable<unknown> {
  if (Array.isArray(collection) || collection instanceof Map || collection instanceof Set) {
    return collection;
  }
  // Object.entries() takes several times as long for a large object, and cannot pause.
  return Object.keys(collection).values().map((key) => [key, Reflect.get(collection, key)]);
}

/** Adds such an item to a collection. */
export function addItem(collection: object, item: unknown): void {
  const pair = item as [string, unknown];
  if (collection instanceof Map) collection.set(pair[0], pair[1]);
  else if (collection instanceof Set) collection.add(item);
  else if (Array.isArray(collection)) collection.push(item);
  else setProperty(collection, pair[0], pair[1]);
}
