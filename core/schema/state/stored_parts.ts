// The values that a state has at one path, such as `lines[].title`. An update may reorder, copy or drop them, so they are
// recognised by their content. Each counts once: a second, equal value is a new one.

import { encodeData, isFields } from "../../data/data.ts";
import { unlessThrown } from "../../error.ts";
import { isEqual } from "../../data/equal.ts";

/** The stored text of a value keeps its undefined fields. */
const asStored = { countsUndefined: true };

export class StoredParts {
  /** The names of unknown fields that count as stored at any path, since the handler has copied or moved them. */
  readonly kept: ReadonlySet<string>;
  readonly #values: readonly unknown[];
  /** The values that are not taken yet, until `#byText` has them. */
  #untaken: readonly unknown[];
  /** The values that are not taken yet, by their texts. It is built when it is first needed. */
  #byText: Map<string | undefined, unknown[]> | undefined;
  #elements: StoredParts | undefined;
  #members: Map<unknown, StoredParts> | undefined;
  #groups: Map<unknown, StoredParts> | undefined;

  constructor(values: readonly unknown[], kept: ReadonlySet<string>) {
    this.kept = kept;
    this.#values = this.#untaken = values;
  }

  get isEmpty(): boolean {
    return this.#values.length === 0;
  }

  /** Takes out a value that equals this one. Returns whether there was one. */
  take(value: unknown): boolean {
    if (this.#untaken.length === 0) return false;
    if (this.#untaken.length === 1) {
      const isFound = isEqual(value, this.#untaken[0], asStored);
      if (isFound) this.#untaken = [];
      return isFound;
    }
    this.#byText ??= Map.groupBy(this.#untaken, textOf);
    return takeOne(this.#byText.get(textOf(value)));
  }

  /** Takes out the values of a list. If it ends with all stored ones, the new ones are those before them. */
  takeEach(list: readonly unknown[]): boolean[] {
    const isAt = (start: number) =>
      this.#values.every((value, at) => isEqual(value, list[start + at], asStored));
    const added = list.length - this.#values.length;
    const first = added > 0 && isAt(added) && !isAt(0) ? added : 0;
    const areIdentical = this.#takeIdentical(list.slice(first));
    return list.map((value, at) => at >= first && (areIdentical[at - first] || this.take(value)));
  }

  /** Most elements of a changed list are the stored ones themselves, and need no text. Only the first list is searched so. */
  #takeIdentical(list: readonly unknown[]): boolean[] {
    if (this.#byText !== undefined || this.#untaken !== this.#values) return [];
    const groups = Map.groupBy(this.#values, (value) => value);
    const areTaken = list.map((value) => takeOne(groups.get(value)));
    this.#untaken = this.#values.filter((value) => takeOne(groups.get(value)));
    return areTaken;
  }

  /** The elements of the arrays and Sets that are not taken. */
  get elements(): StoredParts {
    return this.#elements ??= new StoredParts(
      this.#remaining.flatMap((value) =>
        Array.isArray(value) || value instanceof Set ? [...value] : []
      ),
      this.kept,
    );
  }

  /** What the objects, tuples and Maps that are not taken have under a key. */
  member(key: unknown): StoredParts {
    this.#members ??= grouped(
      this.#remaining.flatMap(entriesOf).map(([key, value]) => [nameOf(key), value]),
      this.kept,
    );
    return this.#members.get(nameOf(key)) ?? this.none;
  }

  /** The values that are not taken and belong to one group. Each call must give the same `groupOf`. */
  group(group: unknown, groupOf: (value: unknown) => unknown): StoredParts {
    this.#groups ??= grouped(this.#remaining.map((value) => [groupOf(value), value]), this.kept);
    return this.#groups.get(group) ?? this.none;
  }

  /** The parts at a path where nothing is stored. */
  get none(): StoredParts {
    return new StoredParts([], this.kept);
  }

  get #remaining(): readonly unknown[] {
    return this.#byText === undefined ? this.#untaken : [...this.#byText.values()].flat();
  }
}

function takeOne(group: unknown[] | undefined): boolean {
  if (!group?.length) return false;
  group.pop();
  return true;
}

/** The key of a Map may be an object, which counts by its content. */
const nameOf = (key: unknown): unknown => typeof key === "object" ? `\0${textOf(key)}` : key;

type Entry = readonly [key: unknown, value: unknown];

function grouped(entries: readonly Entry[], kept: ReadonlySet<string>): Map<unknown, StoredParts> {
  const groups = Map.groupBy(entries, ([key]) => key);
  return new Map(
    Array.from(
      groups,
      ([key, group]) => [key, new StoredParts(group.map(([, value]) => value), kept)],
    ),
  );
}

function entriesOf(value: unknown): Entry[] {
  if (value instanceof Map || Array.isArray(value)) return [...value.entries()];
  return isFields(value) ? Object.entries(value) : [];
}

/**
 * A value's encoding; undefined unless it is plain data. A schema may still convert such a value to
 * plain data.
 */
function textOf(value: unknown): string | undefined {
  return unlessThrown(() => encodeData(value));
}
