// Measures a durable state before it is copied, and finds values that would not survive a restart,
// such as getters and subclasses. A survey has a budget, and calls no getter, so it runs none of
// the agent's code.

import { dataDepthMax, isFields, isPlainObject, kindName } from "../../data/data.ts";
import { showPath } from "../../text/wording.ts";
import { baseClassOf } from "../../data/stored_as_is.ts";
import { locksCollection } from "../../data/view.ts";

/**
 * The budget of one survey, in values. Each field may use half of the remaining budget, so one
 * large field cannot hide the others.
 */
export const surveyedValuesMax = 40_000;

/** A place in a state that a restart would change. */
export interface RestartLoss {
  readonly field: string;
  readonly why: string;
}

export class StateSurvey {
  /** How many values the survey has visited or listed. */
  values = 0;
  /** The first getter, subclass or property that a store does not keep. */
  loss: RestartLoss | undefined;
  /** Whether the state is too large to compare even a part of it. */
  readonly isTooLarge: boolean;
  /** The fields of the state that are too large to compare. */
  readonly largeFields: string[] = [];
  readonly #path: (string | number)[] = ["durable"];
  readonly #wide: WeakSet<object>;
  #valuesMax = surveyedValuesMax;

  /** @param wide Remembers the objects with too many fields, since even listing those is slow. */
  constructor(durable: unknown, wide: WeakSet<object> = new WeakSet()) {
    this.#wide = wide;
    this.isTooLarge = !(isFields(durable) ? this.#visitFields(durable) : this.#visit(durable));
  }

  #visitFields(state: object): boolean {
    const names = this.#namesOf(state);
    if (names === undefined) return false;
    for (const name of names) {
      this.#valuesMax = (this.values + surveyedValuesMax) / 2;
      if (!this.#visitProperty(state, name)) this.largeFields.push(name);
    }
    return true;
  }

  /**
   * Visits a value. Like the other visits, it returns false if it stops early, at the limit or at a
   * loss.
   */
  #visit(value: unknown): boolean {
    if (typeof value !== "object" || value === null) return true;
    if (this.loss !== undefined || this.#path.length > dataDepthMax) return false;
    // A Buffer counts as any other bytes.
    if (ArrayBuffer.isView(value)) return this.#admit(value.byteLength);
    const base = baseClassOf(value);
    if (base === undefined) {
      // The box reports an instance of any other class when it fails to store it.
      if (!isPlainObject(value)) return false;
      return this.#namesOf(value)?.every((name) => this.#visitProperty(value, name)) ?? false;
    }
    // Names are compared, since the base class may be that of another realm.
    if (Object.getPrototypeOf(value).constructor.name !== base) {
      return this.#lose(`it is ${kindName(value)}, and is stored as a plain ${base}`);
    }
    if (!this.#visitElements(value)) return false;
    // The names of an array begin with its indexes.
    const name = Object.keys(value)
      .findLast((each) => !locksCollection(value, each, Reflect.get(value, each)));
    if (name === undefined || (base === "Array" && /^\d+$/.test(name))) return true;
    return this.#lose(`its property ${JSON.stringify(name)} is not stored`);
  }

  #visitElements(value: object): boolean {
    if (Array.isArray(value)) {
      return this.#admit(value.length) && value.every((each, at) => this.#visitAt(at, each));
    }
    if (!(value instanceof Map || value instanceof Set)) return true;
    if (!this.#admit(value.size)) return false;
    if (value instanceof Set) return value.values().every((each, at) => this.#visitAt(at, each));
    // During a snapshot, a Map's own `entries` would first save all of its values: see capture_guard.ts.
    return Map.prototype.entries.call(value).every(([key, each], at) =>
      this.#visitAt(at, key) && this.#visitAt(typeof key === "string" ? key : at, each)
    );
  }

  #visitProperty(object: object, name: string): boolean {
    const property = Object.getOwnPropertyDescriptor(object, name);
    if (property?.get === undefined) return this.#visitAt(name, property?.value);
    return this.#lose("it is a getter, and only its value is stored", name);
  }

  #visitAt(step: string | number, value: unknown): boolean {
    this.#path.push(step);
    const isWhole = this.#visit(value);
    this.#path.pop();
    return isWhole;
  }

  /** The names of an object's fields; undefined if they are too many. Then they count all the same. */
  #namesOf(object: object): string[] | undefined {
    if (this.#wide.has(object)) return undefined;
    const names = Object.getOwnPropertyNames(object);
    if (names.length > surveyedValuesMax / 2) this.#wide.add(object);
    this.values += names.length;
    return this.values <= this.#valuesMax ? names : undefined;
  }

  /** Counts so many more values, if they are within the limit. */
  #admit(count: number): boolean {
    const fits = this.values + count <= this.#valuesMax;
    if (fits) this.values += count;
    return fits;
  }

  #lose(why: string, ...steps: string[]): false {
    this.loss ??= { field: showPath([...this.#path, ...steps]), why };
    return false;
  }
}
