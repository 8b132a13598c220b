// Takes messages and states apart into facts: the numbers and texts that stood together in one object.

import { subjectOf } from "../values/field_names.ts";
import type { Scalar } from "../values/scalars.ts";

export interface Value {
  /** What its field is about, such as `["quote"]` for `quoteId`, and for a key of `quotes`. */
  readonly subject: readonly string[];
  readonly value: Scalar;
  /** Whether it was cut out of a longer text, such as a mail or a link. */
  readonly isPart?: true;
}

/** The values of one object. */
export type Fact = readonly Value[];

/** How much of one message or state is looked at. */
const limits = { values: 120, depth: 5, textLength: 2000, parts: 4 };

/** A key that a programmer has written. Any other key of an object is data, such as an id. */
const isFieldName = (key: string) => /^[a-z_]+\d?$/i.test(key) && !/^key\d$/.test(key);

/** Takes values apart, up to a limit for all of them together. */
export class FactReader {
  readonly facts: Value[][] = [];
  #left = limits.values;

  /** Whether nothing was left out. */
  get isWhole(): boolean {
    return this.#left > 0;
  }

  /**
   * Adds the facts of a value. Its own fields join those of the values before.
   *
   * @param subject What it is about, for its plain `id`, or if it is no object.
   */
  read(value: unknown, subject: readonly string[]): void {
    this.#read(value, subject, this.facts[0] ??= [], 0);
  }

  #read(value: unknown, subject: readonly string[], fact: Value[], depth: number): void {
    if (this.#left <= 0) return;
    if (typeof value === "number" || typeof value === "string") {
      this.#left--;
      if (value === "" || String(value).length > limits.textLength) return;
      fact.push({ subject, value });
      for (const part of partsOf(value)) fact.push({ subject, value: part, isPart: true });
      return;
    }
    if (typeof value !== "object" || value === null) return;
    if (depth > limits.depth) return void (this.#left = 0);
    const isList = Array.isArray(value) || value instanceof Set;
    const entries = isList || value instanceof Map ? value.entries() : Object.entries(value);
    for (const [key, part] of entries) {
      if (this.#left <= 0) return;
      if (isList || value instanceof Map || !isFieldName(key)) {
        const element: Value[] = [];
        this.facts.push(element);
        this.#left--;
        if (!isList) this.#read(key, subject, element, depth + 1);
        this.#read(part, subject, element, depth + 1);
      } else if (key !== "type" || depth > 0) {
        const own = subjectOf(key);
        this.#read(part, own.length > 0 ? own : subject, fact, depth + 1);
      }
    }
  }
}

/** The words of a sentence or a link that look like codes. */
function partsOf(value: Scalar): string[] {
  if (typeof value !== "string" || !/\s|:\/\//.test(value)) return [];
  return (value.match(/[\w-]{4,}/g) ?? [])
    .filter((word) => /\d|^[A-Z]+$|^\w{16,}$/.test(word)).slice(-limits.parts);
}
