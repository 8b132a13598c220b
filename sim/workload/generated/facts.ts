// Splits messages and states into facts. A fact is the numbers and texts of one object.

import { subjectOf } from "../values/field_names.ts";
import type { Scalar } from "../values/scalars.ts";

export interface FactValue {
  /** What the value's field is about: `["quote"]` for `quoteId`, and for a key of `quotes`. */
  readonly subject: readonly string[];
  readonly value: Scalar;
  /** Whether the value was cut out of a longer text, such as an email or a link. */
  readonly isPart?: true;
  /** Whether it is the id that `add` has given a row. Its subject is then that of the collection. */
  readonly isRowId?: true;
}

/** The values of one object. */
export type Fact = readonly FactValue[];

/** How much of one message or state is looked at. */
const limits = { values: 120, depth: 5, textLength: 2000, parts: 4 };

/** Whether a key looks like a field name in code. Any other key is data, such as an id. */
const isFieldName = (key: string) => /^[a-z_]+\d?$/i.test(key) && !/^key\d$/.test(key);

/** Collects the facts of values, up to a limit on the number of values in total. */
export class FactReader {
  readonly facts: FactValue[][] = [];
  #left = limits.values;

  /** Whether the limits have left nothing out. */
  get isWhole(): boolean {
    return this.#left > 0;
  }

  /**
   * Adds the facts of a value. The top-level fields of all values that are read form one fact.
   *
   * @param subject The subject for a field that is just named `id`, and for a value that is not an
   * object.
   */
  read(value: unknown, subject: readonly string[]): void {
    this.#read(value, subject, this.facts[0] ??= [], 0);
  }

  #read(value: unknown, subject: readonly string[], fact: FactValue[], depth: number): void {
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
        const element: FactValue[] = [];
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
