// Finds what no snapshot can hold in a durable state, right after the step that has stored it. That takes a search of
// the whole state, so the searches have a budget.

import { dataDepthMax, isPlainObject, kindName } from "./data.ts";

/** How many values the searches of one life of an agent may visit. */
export interface SearchBudget {
  readonly first: number;
  /**
   * How much each step that appends a record adds to the budget. A state with more values than this
   * is searched only every few steps.
   */
  readonly perStep: number;
  /** A state with more values is not searched any more. */
  readonly valuesMax: number;
}

/** The budget of tests and simulations. */
export const checkingBudget: SearchBudget = { first: 50_000, perStep: 200, valuesMax: Infinity };

/**
 * The budget of real boxes. It is never refilled: a search after skipped steps would blame a record
 * for what an earlier one stored.
 */
export const servingBudget: SearchBudget = { first: 500_000, perStep: 0, valuesMax: 10_000 };

/** Searches the durable state of one agent. */
export class StorableCheck {
  readonly #budget: SearchBudget;
  #left: number;

  constructor(budget: SearchBudget) {
    this.#budget = budget;
    this.#left = budget.first;
  }

  /** @throws {TypeError} with the path of a value that cannot be stored. */
  afterStep(durable: unknown): void {
    this.#left += this.#budget.perStep;
    if (this.#left <= 0) return;
    const { valuesMax } = this.#budget;
    const search: Search = { values: 0, valuesMax, isOpen: new Map(), path: [] };
    const found = unstorableIn(durable, search, 0);
    this.#left = search.values > valuesMax ? -Infinity : this.#left - search.values;
    if (found === undefined) return;
    const path = search.path.reverse().slice(0, shownStepsMax).map(shownStep).join("");
    throw new TypeError(
      `Cannot store ${found} at durable${path}. A durable state holds JSON, Maps, Sets, Dates, bigints ` +
        "and bytes, without functions, class instances or cycles",
    );
  }
}

const shownStepsMax = 12;

function shownStep(step: string | number): string {
  if (typeof step === "number") return `[${step}]`;
  return /^\w{1,40}$/.test(step) ? `.${step}` : `[${JSON.stringify(step.slice(0, 40))}]`;
}

interface Search {
  values: number;
  readonly valuesMax: number;
  /** For each visited object, whether the search is still inside it. */
  readonly isOpen: Map<object, boolean>;
  /** The path of the value that cannot be stored, last key first. */
  readonly path: (string | number)[];
}

function unstorableIn(value: unknown, search: Search, depth: number): string | undefined {
  search.values++;
  if (typeof value === "function" || typeof value === "symbol") return kindName(value);
  if (typeof value !== "object" || value === null) return undefined;
  const isOpen = search.isOpen.get(value);
  if (isOpen !== undefined) return isOpen ? "a cycle" : undefined;
  if (depth >= dataDepthMax) return `data nested deeper than ${dataDepthMax}`;
  if (value instanceof Uint8Array || value instanceof Date) return undefined;
  const entries = entriesOf(value);
  if (entries === undefined) return kindName(value);
  search.isOpen.set(value, true);
  let index = 0;
  for (const [key, part] of entries) {
    if (search.values > search.valuesMax) break;
    const isName = typeof key === "string" || typeof key === "number";
    const found = (isName ? undefined : unstorableIn(key, search, depth + 1)) ??
      unstorableIn(part, search, depth + 1);
    if (found !== undefined) {
      search.path.push(isName ? key : index);
      return found;
    }
    index++;
  }
  search.isOpen.set(value, false);
  return undefined;
}

function entriesOf(value: object): Iterable<[unknown, unknown]> | undefined {
  // During a snapshot, a Map's own `entries` would first save all of its values: see capture_guard.ts.
  if (value instanceof Map) return Map.prototype.entries.call(value);
  if (Array.isArray(value) || value instanceof Set) return value.entries();
  return isPlainObject(value) ? Object.entries(value) : undefined;
}
