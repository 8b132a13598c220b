// Protects the state of an agent with `apply`. A large one can be neither compared in each step, nor frozen, since
// `apply` changes it in place. So handlers get a read-only view of it: see ../../data/view.ts.

import { isObject } from "../../data/record.ts";
import { readAs, showView, type ViewReader, withViewIn } from "../../data/view.ts";
import { sourceOf, withCloning } from "../../data/view_source.ts";
import { type Mutation, MutationWatch } from "../../data/watch.ts";
import { weakField } from "../../data/weak_field.ts";

type State = { readonly durable?: unknown };

/** For each volatile state, the unprotected parts of the durable state that it keeps from step to step. */
const keptParts = weakField<readonly object[]>();

/** One step whose handler gets a view. */
export class ViewedStep implements ViewReader {
  readonly #state: State;
  readonly #errorFor: (change: Mutation) => Error;
  /** The parts that no view protects, such as bytes, and that the handler has got. */
  #unprotected: Set<object> | undefined;
  #watch: MutationWatch | undefined;
  #isShown = false;

  constructor(state: State, errorFor: (change: Mutation) => Error) {
    this.#state = state;
    this.#errorFor = errorFor;
  }

  /** Calls the handler. Meanwhile `state.durable` is the view. */
  run<T>(handler: () => T): T {
    if (this.#isShown) return handler();
    this.#isShown = true;
    keptParts.get(this.#state)?.forEach((part) => this.watch(part));
    try {
      return readAs(this, () => withViewIn(this.#state, handler));
    } finally {
      this.#isShown = false;
      if (this.#unprotected) keptParts.set(this.#state, keptIn(this.#state, this.#unprotected));
    }
  }

  /** Calls code that gets views. */
  read<T>(act: () => T): T {
    return readAs(this, () => withCloning(act));
  }

  /** Call it when a record or a deletion has changed the state. */
  afterRecord(isForApply: boolean): void {
    // A deletion gives the entity a new state.
    if (this.#isShown && sourceOf(this.#state.durable) === this.#state.durable) {
      showView(this.#state);
    }
    // A comparison is much faster than a new copy.
    if (!isForApply || this.findChange() === undefined) return;
    this.#watch?.clear();
    for (const part of this.#unprotected ?? []) this.#compare(part);
  }

  findChange(): Mutation | undefined {
    return this.#watch?.findChange();
  }

  refuse(object: object, key?: string): never {
    const isIndex = Array.isArray(object) && Number(key) < object.length;
    const place = isIndex ? Number(key) : Array.isArray(object) ? undefined : key;
    throw this.#errorFor({ object, key: place });
  }

  watch(object: object): void {
    if (this.#unprotected?.has(object)) return;
    (this.#unprotected ??= new Set()).add(object);
    this.#compare(object);
  }

  #compare(object: object): void {
    const watch = this.#watch ??= new MutationWatch();
    if (!watch.addDeep(object, instancePartsMax)) watch.add(object);
  }
}

/**
 * The most keys and values of a class instance that are compared. An instance hands out its parts
 * without views.
 */
const instancePartsMax = 200;

/** About how many values of a volatile state one step searches. Larger collections are skipped. */
const searchedValuesMax = 200;

/**
 * Marks the objects with more than `searchedValuesMax` keys, since even counting those takes long.
 */
const wideObjects = weakField<true>();

/** The unprotected `parts` that the author's volatile state holds, as far as a short search outside of views finds them. */
function keptIn(state: State, parts: ReadonlySet<object>): object[] {
  const objects = new Set<object>([state]);
  let left = searchedValuesMax;
  for (const object of objects) {
    const values = searchedValuesOf(object, object === state);
    for (const value of values) {
      if (isObject(value) && sourceOf(value) === value) objects.add(value);
    }
    if ((left -= values.length) < 0) break;
  }
  return [...objects].filter((object) => parts.has(object));
}

function searchedValuesOf(object: object, isState: boolean): readonly unknown[] {
  if (Array.isArray(object)) return object.length > searchedValuesMax ? [] : object;
  if (object instanceof Map || object instanceof Set) {
    return object.size > searchedValuesMax ? [] : [...object.entries()].flat();
  }
  if (ArrayBuffer.isView(object) || wideObjects.get(object)) return [];
  const names = Object.keys(object);
  if (names.length > searchedValuesMax) {
    wideObjects.set(object, true);
    return [];
  }
  return names.filter((name) => !isState || (name !== "durable" && !name.startsWith("ovid.")))
    .map((name) => Object.getOwnPropertyDescriptor(object, name)?.value);
}
