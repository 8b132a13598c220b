// Finds the entities that share a value of a `unique` field. No step can cause that, but a deploy
// can: it may add `unique`, or change what `index` returns. Only the author can tell which entity
// should keep the value, so they are reported, and go on working.

import { valuesOf } from "../../contract/index_fields.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import { rowKeyOf, textOfRowKey } from "../../store.ts";
import { allSortKeys, endOf, type StoreIndex } from "../../store_index.ts";
import { MemoryIndex } from "../index/memory_index.ts";
import { presentFields } from "../index/present.ts";
import type { KeyedData, SweepFindings } from "./keyed_data.ts";
import { sweptAtOnce } from "../sweep_pace.ts";

/**
 * A unique field, and two entities that share its value. The value may be private, and is not
 * reported.
 */
type Duplicate = NonNullable<SweepFindings["duplicate"]>;

/** How many tallies one batch reads. */
const talliesAtOnce = 512;

/**
 * The lowest sort key of a value that `unique` applies to, which excludes null and missing values.
 */
const firstClaimed = endOf(sortKeyOf(null));

/** How many entities with one value are loaded to confirm it. */
const holdersMax = 8;

/** The search pauses at this many shared values, until some are mended. */
const sharedMax = 100;

/** A value that several entities may share, and those of them that the store's index may lack. */
interface SharedValue {
  readonly field: string;
  readonly sortKey: string;
  readonly recent: readonly string[];
}

/** The search of one store, whose index must be complete. */
export class Duplicates {
  readonly #data: KeyedData;
  /** What is left to search: each field among the recent entities, and then in the store. */
  readonly #searches: (readonly [field: string, among: "recent" | "stored"])[];
  /** The sort key at which the first of those searches resumes. */
  #from = firstClaimed;
  /** The entities whose changes the store lacked when the search began, and their keys until then. */
  #recent = new MemoryIndex();
  #unread: string[] | undefined;
  readonly #shared: SharedValue[] = [];

  constructor(data: KeyedData) {
    const fields = data.entities.size < 2 ? [] : data.entities.code.definition.unique ?? [];
    this.#data = data;
    this.#searches = fields.flatMap((field) => [[field, "recent"], [field, "stored"]] as const);
  }

  get hasMore(): boolean {
    return this.#searches.length > 0 && this.#shared.length < sharedMax &&
      this.#data.fault === undefined;
  }

  /** The first duplicate that has not been mended since it was found. */
  findFirst(): Duplicate | undefined {
    for (let first; (first = this.#shared[0]) !== undefined; this.#shared.shift()) {
      const keys = this.#holdersOf(first);
      if (keys.length > 1) return { field: first.field, keys };
    }
  }

  /** Searches one batch. Returns a duplicate if it is the only one that is known. */
  advance(): Duplicate | undefined {
    const { entities, index } = this.#data;
    this.#unread ??= [...entities.unwrittenKeys, ...index.pendingKeys.map(textOfRowKey)];
    for (const key of this.#unread.splice(-sweptAtOnce.rows)) {
      // Writing an entity's row also indexes it.
      entities.rowOf(key);
      this.#recent.set(rowKeyOf(key), index.entryOf(rowKeyOf(key), false));
    }
    if (this.#unread.length > 0) return undefined;
    const shared = index.read((stored) => stored.isComplete ? this.#search(stored) : undefined);
    if (this.#searches.length === 0) this.#recent = new MemoryIndex();
    return shared && this.#shared.push(shared) === 1 ? this.findFirst() : undefined;
  }

  #search(stored: StoreIndex): SharedValue | undefined {
    const [field = "", among] = this.#searches[0] ?? [];
    const tallies = (among === "recent" ? this.#recent : stored)
      .tallies(field, [this.#from, allSortKeys[1]], talliesAtOnce);
    const isShared = ([sortKey, count]: [string, number]) => {
      if (among === "stored" && count === 1) return false;
      const recent = rowKeysWith(this.#recent, field, sortKey);
      if (among === "stored") return recent.length === 0;
      return new Set([...recent, ...rowKeysWith(stored, field, sortKey)]).size > 1;
    };
    const [sortKey] = tallies.find(isShared) ?? [];
    const last = sortKey ?? tallies[talliesAtOnce - 1]?.[0];
    this.#from = last === undefined ? firstClaimed : endOf(last);
    if (last === undefined) this.#searches.shift();
    if (sortKey === undefined) return undefined;
    return { field, sortKey, recent: rowKeysWith(this.#recent, field, sortKey) };
  }

  /** The keys of the first two entities that have a value now. */
  #holdersOf({ field, sortKey, recent }: SharedValue): string[] {
    const { index, entities } = this.#data;
    const holds = (key: string): boolean => {
      const fields = presentFields(entities, entities.code.definition, key);
      if (fields === undefined || fields instanceof Error) return false;
      return valuesOf(fields, field).some((each) => sortKeyOf(each) === sortKey);
    };
    const stored = index.read((stored) => rowKeysWith(stored, field, sortKey));
    return [...new Set([...recent, ...stored])].sort().values()
      .map(textOfRowKey).filter(holds).take(2).toArray();
  }
}

function rowKeysWith(index: StoreIndex, field: string, sortKey: string): string[] {
  const candidates = { kind: "keys", value: { field, sortKey }, from: "" } as const;
  return index.places({ candidates, conditions: [], terms: [], order: [], from: "" }, holdersMax);
}
