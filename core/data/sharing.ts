// Preserves the identity of an object that a state holds in several places. Its first occurrence is
// written in full, and each later one as a back-reference, which says how many objects earlier it
// began. So a tree is written without references, and a reference means the same wherever the state
// is embedded.
//
// Only the durable states of agents are searched for shared objects. The logs and machines of
// replicas share only what never changes, and their encoding is part of the stored format.

import { requireStoredAsIs } from "./stored_as_is.ts";
import { sourceOf } from "./view_source.ts";

/** The objects within which identity counts. It is a mark on the data, since states travel inside other states. */
// deno-lint-ignore ovid/pure -- A mark belongs to its object, and ends with it.
const scopes = new WeakSet<object>();

/** How many values are linked between two pauses. */
const valuesAtOnce = 10_000;

/** From now on, whatever writes or copies this state keeps its shared objects shared. */
export function keepShared<T>(state: T): T {
  if (typeof state === "object" && state !== null) scopes.add(state);
  return state;
}

/** Whether {@linkcode keepShared} was called for a value. */
export function isKeptShared(value: unknown): boolean {
  return scopes.has(value as object);
}

/**
 * Numbers the objects that have been written to one text, so that a repeated one becomes a
 * reference.
 */
export class Sharing {
  readonly #numbers = new Map<object, number>();
  /**
   * The content to write for an object. During a capture, that is its content when the capture
   * began.
   */
  readonly contentOf: (value: object) => object;
  readonly #isStored: boolean;

  /** @param isStored Whether the text will stand in for a durable state, which it must then give back as it is. */
  constructor({ contentOf = (value: object) => value, isStored = false } = {}) {
    this.contentOf = contentOf;
    this.#isStored = isStored;
  }

  has(value: object): boolean {
    return this.#numbers.has(value);
  }

  /** Call it for each object, in the order of the text. Returns the reference to write, if the text has it already. */
  meet(given: object): object | undefined {
    const value = sourceOf(given);
    const { size } = this.#numbers;
    const number = this.#numbers.get(value);
    if (number !== undefined) return { $object: null, same: [size - number] };
    if (this.#isStored) requireStoredAsIs(value);
    this.#numbers.set(value, size);
    return undefined;
  }
}

/** The sharing for a value: that of the data around it, or a new one if a state begins here. */
export function sharingFor(value: unknown, outer: Sharing | undefined): Sharing | undefined {
  return outer ?? (isKeptShared(value) ? new Sharing({ isStored: true }) : undefined);
}

/** Stands for a shared object in data that was read, until {@linkcode link} replaces it. */
export class Reference {
  /** @param nesting How many texts lie around the one that it belongs to: a snapshot can hold a state that is partly read. */
  constructor(readonly back: number, readonly nesting: number) {}
}

/** What a decoder has learned about the text that it has read so far. */
export interface DecodingState {
  /** Whether the data needs {@linkcode link}. */
  hasReferences?: boolean;
}

/** An object whose parts are being linked. */
interface Open {
  readonly object: object;
  readonly number: number;
  /** The object's parts. For a Map, keys and values alternate. */
  readonly parts: unknown[];
  next: number;
  isChanged: boolean;
}

/**
 * Replaces the references in data that was read by their objects. Pauses, since that can take long.
 *
 * @param list A list around the data.
 * @throws {SyntaxError} if a reference leads nowhere.
 */
export function* link(list: unknown[]): Generator<void, void> {
  const objects: object[] = [];
  const open = [opened(list, -1)];
  for (let top = open.at(-1), seen = 1; top !== undefined; top = open.at(-1), seen++) {
    if (seen % valuesAtOnce === 0) yield;
    if (top.next === top.parts.length) {
      if (top.isChanged) yield* refill(top);
      open.pop();
      continue;
    }
    const part = top.parts[top.next++];
    if (part instanceof Reference) {
      top.parts[top.next - 1] = resolve(part, objects, open);
      top.isChanged = true;
    } else if (typeof part === "object" && part !== null) {
      open.push(opened(part, objects.push(part) - 1));
    }
  }
}

/** Like {@linkcode link}, without pauses. */
export function linkAtOnce(list: unknown[]): void {
  for (const _ of link(list));
}

function resolve({ back, nesting }: Reference, objects: object[], open: Open[]): object {
  if (nesting > 0) return new Reference(back, nesting - 1);
  const number = objects.length - back;
  const object = objects[number];
  if (object === undefined) throw new SyntaxError("Cannot decode data: a reference leads nowhere");
  // The innermost object around both places, so that a copy of this copy shares as well.
  keepShared(open.findLast((each) => each.number <= number)?.object);
  return object;
}

function opened(object: object, number: number): Open {
  let parts: unknown[] = [];
  if (Array.isArray(object)) parts = object;
  else if (object instanceof Map) object.forEach((value, key) => parts.push(key, value));
  else if (object instanceof Set) parts = [...object];
  else if (!ArrayBuffer.isView(object)) parts = Object.values(object);
  return { object, number, parts, next: 0, isChanged: false };
}

/** Puts the linked parts back, in their order. */
function* refill({ object, parts }: Open): Generator<void, void> {
  if (Array.isArray(object)) return;
  const names = Object.keys(object);
  if (object instanceof Map || object instanceof Set) object.clear();
  for (let at = 0; at < parts.length; at++) {
    if (at > 0 && at % valuesAtOnce === 0) yield;
    if (object instanceof Map) object.set(parts[at], parts[++at]);
    else if (object instanceof Set) object.add(parts[at]);
    else Reflect.set(object, names[at] as string, parts[at]);
  }
}
