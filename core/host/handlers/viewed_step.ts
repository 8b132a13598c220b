// Protects a large state of an agent with `apply`. It can be neither compared in each step, nor frozen, since `apply`
// changes it in place. So handlers get a read-only view of it: see ../../data/view.ts.

import { isObject } from "../../data/record.ts";
import { readAs, showView, viewOf, type ViewReader, withViewIn } from "../../data/view.ts";
import { sourceOf, withCloning } from "../../data/view_source.ts";
import { type Mutation, MutationWatch } from "../../data/watch.ts";
import { weakField } from "../../data/weak_field.ts";
import { valuesIn } from "../work/entities.ts";

type State = { readonly durable?: unknown };

/** For each volatile state, the unprotected parts of the durable state that it keeps from step to step. */
const keptParts = weakField<ReadonlySet<object>>();

/** One step whose handler gets a view. */
export class ViewedStep implements ViewReader {
  readonly #state: State;
  readonly #errorFor: (change: Mutation) => Error;
  /** The parts that no view protects, such as bytes, and that the handler has got. */
  #unprotected: Set<object> | undefined;
  #watch: MutationWatch | undefined;
  #hasNewParts = false;
  #isShown = false;

  constructor(state: State, errorFor: (change: Mutation) => Error) {
    this.#state = state;
    this.#errorFor = errorFor;
    for (const part of keptParts.get(state) ?? []) this.watch(part);
    this.#hasNewParts = false;
  }

  /** Calls the handler. Meanwhile `state.durable` is the view. */
  run<T>(handler: () => T): T {
    if (this.#isShown) return handler();
    this.#isShown = true;
    try {
      return readAs(this, () => withViewIn(this.#state, handler));
    } finally {
      this.#isShown = false;
      if (this.#hasNewParts) this.#keepParts();
    }
  }

  /** Calls code that gets views. */
  read<T>(act: () => T): T {
    return readAs(this, () => withCloning(act));
  }

  /** Call it when a record or a deletion has changed the state. */
  afterRecord(): void {
    // A deletion gives the entity a new state.
    if (this.#isShown && sourceOf(this.#state.durable) === this.#state.durable) {
      showView(this.#state);
    }
    this.#watch?.clear();
    for (const part of this.#unprotected ?? []) this.#watch?.add(part);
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
    (this.#watch ??= new MutationWatch()).add(object);
    this.#hasNewParts = true;
  }

  /** Puts views in place of the parts of the durable state that the volatile state got while handlers had no view. */
  protectVolatile(): void {
    let parts: Set<unknown> | undefined;
    const protect = (value: unknown) =>
      isObject(value) && (parts ??= valuesIn(this.#state.durable)).has(value)
        ? viewOf(value)
        : value;
    readAs(this, () => replaceVolatile(this.#state, protect));
  }

  #keepParts(): void {
    const kept = new Set<object>();
    replaceVolatile(this.#state, (value) => {
      if (isObject(value) && this.#unprotected?.has(value)) kept.add(value);
      return value;
    });
    keptParts.set(this.#state, kept.size > 0 ? kept : undefined);
  }
}

/** Replaces the values in the author's volatile state, at any depth. It does not look into views. */
function replaceVolatile(state: object, replace: (value: unknown) => unknown): void {
  const objects = new Set<object>([state]);
  const visit = (value: unknown) => {
    const next = replace(value);
    if (isObject(next) && sourceOf(next) === next && !ArrayBuffer.isView(next)) objects.add(next);
    return next;
  };
  for (const object of objects) {
    if (object instanceof Map || object instanceof Set) {
      const before = [...object.entries()];
      const after = before.map((pair) => pair.map(visit));
      if (
        after.every((pair, at) => pair.every((each, side) => Object.is(each, before[at]?.[side])))
      ) {
        continue;
      }
      object.clear();
      for (const [key, value] of after) {
        if (object instanceof Map) object.set(key, value);
        else object.add(key);
      }
      continue;
    }
    for (const name of Object.keys(object)) {
      if (object === state && (name === "durable" || name.startsWith("ovid."))) continue;
      const { value } = Object.getOwnPropertyDescriptor(object, name) ?? {};
      const next = visit(value);
      if (!Object.is(next, value)) Reflect.set(object, name, next);
    }
  }
}
