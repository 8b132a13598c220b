// Copies large plain data in small steps, so that a box can answer in between. The steps are JSON, so one agent can send
// them to another. The copy shares its strings with the original, which makes it much cheaper than a copy by text.

import { type Data, fromJsonValue, type Json, toJsonValue } from "./data.ts";
import { countDown, partsAtOnceMax } from "./data_slices.ts";

const empty = { map: () => new Map(), set: () => new Set(), array: () => [], object: () => ({}) };

/** Begins a collection of that kind, adds a small item to the innermost collection, or ends that collection. */
export type CopyStep = keyof typeof empty | readonly [item: Json] | null;

/** A copy in progress: a list around the data, then the unfinished collections from the outermost to the innermost. */
export type Copy = [Data[], ...object[]];

/** The steps that make a copy. The data must not change while they are taken. */
export function* copySteps(data: unknown): Generator<CopyStep, void> {
  if (countDown(data, partsAtOnceMax) > 0) return yield [toJsonValue(data, 0) as Json];
  if (data instanceof Map) yield "map";
  else if (data instanceof Set) yield "set";
  else yield Array.isArray(data) ? "array" : "object";
  for (const item of itemsIn(data as object)) yield* copySteps(item);
  yield null;
}

/** Carries out a step. After the last one, `copy[0][0]` is the data. */
export function takeStep(copy: Copy, step: CopyStep): void {
  if (typeof step === "string") return void copy.push(empty[step]());
  const item = step === null ? copy.pop() : fromJsonValue(step[0], 0);
  addItem(copy.at(-1) as object, item);
}

/** Like `copyData`, with pauses. The data must not change meanwhile. */
export function* copyInSlices<T>(data: T): Generator<void, T> {
  const copy: Copy = [[]];
  let steps = 0;
  for (const step of copySteps(data)) {
    takeStep(copy, step);
    if (++steps % partsAtOnceMax === 0) yield;
  }
  return copy[0][0] as T;
}

/** The items of an array, a Set, a Map or an object. Those of the last two are pairs of key and value. */
export function itemsIn(collection: object): Iterable<unknown> {
  if (Symbol.iterator in collection) return collection as unknown[];
  // Object.entries() takes several times as long for a large object, and cannot pause.
  return Object.keys(collection).values().map((key) => [key, Reflect.get(collection, key)]);
}

/** Adds such an item to a collection. */
export function addItem(collection: object, item: unknown): void {
  const pair = item as [string, unknown];
  if (collection instanceof Map) collection.set(pair[0], pair[1]);
  else if (collection instanceof Set) collection.add(item);
  else if (Array.isArray(collection)) collection.push(item);
  else Reflect.set(collection, pair[0], pair[1]);
}
