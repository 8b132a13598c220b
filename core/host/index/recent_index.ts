// An in-memory index of the unwritten entities: entities that have changed since their rows were
// written, or whose changes are not committed. It is created by the first list query, and updated
// lazily: each list indexes only the entities that have changed since the previous list.

import type { AgentDefinition } from "../../contract/definition.ts";
import { type IndexedFields, indexFieldsOf } from "../../contract/index_fields.ts";
import { assert, messageOf } from "../../error.ts";
import { isStoreError, rowKeyOf, type ScanBound } from "../../store.ts";
import { changeRows, fieldsPrefix, formatFields, noFields, sectionOf } from "./index_rows.ts";
import { SortedMap } from "../rows/sorted_map.ts";

/** Access to the entities' current states, including changes that are not in rows yet. */
interface Entities {
  readonly observer: { recentIndex?: RecentIndex };
  readonly unwrittenKeys: readonly string[];
  isUnwritten(key: string): boolean;
  peek(key: string): unknown;
  unindexedRowOf(key: string): string;
}

export class RecentIndex {
  readonly #entities: Entities;
  /** The keys of the unwritten entities that have changed since {@linkcode update}. */
  readonly #changed: Set<string>;
  /** How many keys the last `update` has left in `#changed`. */
  #backlog = 0;
  /** The `fields` rows by the row keys of their entities; null for a deleted entity. */
  readonly #texts = new Map<string, string | null>();
  /**
   * The keys of the index rows, as in index_rows.ts. Unlike in a store, an entity with no indexed
   * fields has a `fields` row too. Each section has its own map, so a list sorts only the rows of
   * the fields that it asks for.
   */
  readonly #rows = new Map<string, SortedMap<"">>();
  #hasUnindexed = false;

  constructor(entities: Entities) {
    this.#entities = entities;
    this.#changed = new Set(entities.unwrittenKeys);
  }

  /** Whether any update has met an entity that the code cannot index. */
  get hasUnindexed(): boolean {
    return this.#hasUnindexed;
  }

  /**
   * Queues a changed entity for indexing, or drops an entity from this index once its row is
   * written.
   */
  note(key: string, isUnwritten: boolean = this.#entities.isUnwritten(key)): void {
    if (isUnwritten) return void this.#changed.add(key);
    this.#changed.delete(key);
    this.#replace(rowKeyOf(key), undefined);
  }

  /**
   * Indexes changed entities, and returns whether the index is up to date.
   *
   * @param most How many entities of the backlog to index. Changes since an unfinished update are
   * indexed on top of this limit, so constant writes cannot keep the update from finishing.
   */
  update(definition: AgentDefinition, most = Infinity): boolean {
    const backlog = Math.min(this.#backlog || Infinity, this.#changed.size);
    this.#backlog = Math.max(0, backlog - most);
    for (const key of this.#changed) {
      if (this.#changed.size <= this.#backlog) return false;
      const fields = presentFields(this.#entities, definition, key);
      this.#hasUnindexed ||= fields instanceof Error;
      const text = fields instanceof Error
        ? this.#entities.unindexedRowOf(key)
        : fields && formatFields(fields, definition.sortable);
      this.#replace(rowKeyOf(key), text ?? null);
      this.#changed.delete(key);
    }
    return true;
  }

  /**
   * The `fields` row of an entity; null if the entity is deleted, and undefined if the store's
   * index is up to date for it.
   */
  textOf(rowKey: string): string | null | undefined {
    return this.#texts.size === 0 ? undefined : this.#texts.get(rowKey);
  }

  /** Lists the keys of the index rows in the section of `from`, as {@linkcode StoreReader.keys} does. */
  keys(from: string, limit: number, range?: ScanBound): string[] {
    assert(this.#backlog === 0, "update() has finished before a read");
    return this.#rows.get(sectionOf(from))?.keys(from, limit, range) ?? [];
  }

  /** Asserts that no change is missing, which takes a pass over the unwritten entities. */
  check(): void {
    const isKnown = (key: string) => this.#changed.has(key) || this.#texts.has(rowKeyOf(key));
    assert(this.#entities.unwrittenKeys.every(isKnown), "the index knows each unwritten entity");
  }

  #replace(rowKey: string, text: string | null | undefined): void {
    const before = this.#texts.get(rowKey);
    if (before === text) return;
    const set = (key: string, value: "" | null) => {
      const rows = this.#rows.getOrInsertComputed(sectionOf(key), () => new SortedMap());
      if (value === null) rows.delete(key);
      else rows.set(key, value);
    };
    changeRows(rowKey, [before ?? noFields, text ?? noFields], set);
    set(fieldsPrefix + rowKey, text ? "" : null);
    if (text === undefined) this.#texts.delete(rowKey);
    else this.#texts.set(rowKey, text);
  }
}

/** The recent index of these entities, created on first use. */
export function recentIndexOf(entities: Entities): RecentIndex {
  return entities.observer.recentIndex ??= new RecentIndex(entities);
}

/**
 * Runs `index` on an entity's current state. Returns the fields, or the error if loading or
 * indexing fails, or undefined if the entity does not exist.
 */
export function presentFields(
  entities: Pick<Entities, "peek">,
  definition: AgentDefinition,
  key: string,
): IndexedFields | Error | undefined {
  try {
    const durable = entities.peek(key);
    return durable === undefined ? undefined : indexFieldsOf(definition, durable, key);
  } catch (error) {
    if (isStoreError(error)) throw error;
    return new Error(messageOf(error), { cause: error });
  }
}
