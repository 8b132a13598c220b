// An array that is becoming rows. It stays in its entity's state, unchanged, until no item is left. One more key of the
// entity lists the ids that are left: see ../../contract/owned_keys.ts. Without that key, all are.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { MigratedArray } from "../../contract/rows.ts";
import { encodePart } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf, ownValue } from "../../data/record.ts";
import { Sharing } from "../../data/sharing.ts";

/** The whole numbers from `low`, and below `high`. */
export type IdRange = readonly [low: number, high: number];

/** The arrays that a loaded state still has. */
export function arraysIn({ derived }: AgentDefinition, state: unknown): MigratedArray[] {
  const has = ({ field }: MigratedArray) => Array.isArray(ownValue(fieldsOf(state), field));
  return derived?.migratedArrays?.filter(has) ?? [];
}

/** The items of an array that are neither stored as rows, nor replaced or deleted. The id of the first item is 1. */
export class ArrayItems {
  readonly array: MigratedArray;
  readonly #items: readonly unknown[];
  /** The ids of the items that are left, as sorted, disjoint, non-empty ranges. */
  #left: readonly IdRange[];

  /** @param text The text of the key that lists the ids, if the entity has it. */
  constructor(array: MigratedArray, state: unknown, text: string | undefined) {
    this.array = array;
    this.#items = fieldsOf(state)[array.field] as unknown[];
    const all: IdRange[] = this.lastId === 0 ? [] : [this.all];
    const left = text === undefined ? all : readJson(text);
    if (!Array.isArray(left)) {
      throw new Error("The rows of the entity were damaged on all replicas, and are lost");
    }
    this.#left = left;
  }

  get lastId(): number {
    return this.#items.length;
  }

  get all(): IdRange {
    return [1, this.lastId + 1];
  }

  /** The text of the key that lists the ids. */
  get text(): string {
    return JSON.stringify(this.#left);
  }

  get count(): number {
    return this.#left.reduce((sum, [low, high]) => sum + high - low, 0);
  }

  has(id: unknown): id is number {
    return typeof id === "number" && Number.isInteger(id) &&
      this.#left.some(([low, high]) => low <= id && id < high);
  }

  *ids([from, below]: IdRange = this.all, isDescending = false): Generator<number, void> {
    for (const range of isDescending ? this.#left.toReversed() : this.#left) {
      const low = Math.max(range[0], from);
      const high = Math.min(range[1], below);
      for (let at = 0; at < high - low; at++) yield isDescending ? high - 1 - at : low + at;
    }
  }

  /** Returns how many of these ids were left. */
  remove([from, below]: IdRange): number {
    if (from >= below) return 0;
    const { count } = this;
    this.#left = this.#left
      .flatMap(([low, high]): IdRange[] => [
        [low, Math.min(high, from)],
        [Math.max(low, below), high],
      ])
      .filter(([low, high]) => low < high);
    return count - this.count;
  }

  /**
   * Encodes an item as a row. By default the row has the version before `from`, so the collection's
   * `upgrade` steps from that version on apply to it.
   */
  rowOf(id: number, version = this.array.version - 1): string {
    return encodePart({ version, state: this.#items[id - 1] }, 0, new Sharing());
  }
}
