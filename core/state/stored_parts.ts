// The values that a state has at one path, such as `lines[].title`. An update may reorder, copy or drop them, so they are
// recognised by their content. Each counts once: a second, equal value is a new one.

import { encodeData } from "../data/data.ts";
import { isFields } from "./value_type.ts";

export class StoredParts {
  readonly #values: readonly unknown[];
  /** The values that are not taken yet, by their texts. It is built when it is first needed. */
  #byText: Map<string | undefined, unknown[]> | undefined;
  #elements: StoredParts | undefined;
  #members: Map<unknown, StoredParts> | undefined;
  #groups: Map<unknown, StoredParts> | undefined;

  constructor(values: readonly unknown[]) {
    this.#values = values;
  }

  get isEmpty(): boolean {
    return this.#values.length === 0;
  }

  /** Takes out a value that equals this one. Returns whether there was one. */
  take(value: unknown): boolean {
    if (this.isEmpty) return false;
    this.#byText ??= Map.groupBy(this.#values, textOf);
    return this.#byText.get(textOf(value))?.splice(-1).length === 1;
  }

  /** Takes out the values of a list. If it ends with all stored ones, the new ones are those before them. */
  takeEach(list: readonly unknown[]): boolean[] {
    const isAt = (start: number) =>
      this.#values.every((value, at) => textOf(value) === textOf(list[start + at]));
    const added = list.length - this.#values.length;
    const first = added > 0 && isAt(added) && !isAt(0) ? added : 0;
    return list.map((value, at) => at >= first && this.take(value));
  }

  /** The elements of the arrays and Sets that are not taken. */
  get elements(): StoredParts {
    return this.#elements ??= new StoredParts(
      this.#remaining.flatMap((value) =>
        Array.isArray(value) || value instanceof Set ? [...value] : []
      ),
    );
  }

  /** What the objects, tuples and Maps that are not taken have under a key. */
  member(key: unknown): StoredParts {
    this.#members ??= grouped(
      this.#remaining.flatMap(entriesOf).map(([key, value]) => [textOf(key), value]),
    );
    return this.#members.get(textOf(key)) ?? new StoredParts([]);
  }

  /** The values that are not taken and belong to one group. Each call must give the same `groupOf`. */
  group(group: unknown, groupOf: (value: unknown) => unknown): StoredParts {
    this.#groups ??= grouped(this.#remaining.map((value) => [groupOf(value), value]));
    return this.#groups.get(group) ?? new StoredParts([]);
  }

  get #remaining(): readonly unknown[] {
    return this.#byText === undefined ? this.#values : [...this.#byText.values()].flat();
  }
}

type Entry = readonly [key: unknown, value: unknown];

function grouped(entries: readonly Entry[]): Map<unknown, StoredParts> {
  const groups = Map.groupBy(entries, ([key]) => key);
  return new Map(
    Array.from(groups, ([key, group]) => [key, new StoredParts(group.map(([, value]) => value))]),
  );
}

function entriesOf(value: unknown): Entry[] {
  if (value instanceof Map || Array.isArray(value)) return [...value.entries()];
  return isFields(value) ? Object.entries(value) : [];
}

/** Undefined for what is not plain data, of which a schema may still make some. */
function textOf(value: unknown): string | undefined {
  try {
    return encodeData(value);
  } catch {
    return undefined;
  }
}
