// The leader's entities, including the changes that its group has not committed yet. To hold each
// state in memory once, and to apply each record once, the state object changes owners:
//
//   1. At an entity's first uncommitted record, its state moves from the replica's cache to the
//      overlay, and is changed there.
//   2. When a record commits, the cache stores the record's text without applying it.
//   3. When the entity's last record commits, the state moves back to the cache.
//
// The cache can always rebuild the committed state from the entity's row and records. It does so if
// a flush needs the entity meanwhile, or if the term ends.

import { firstStringOf } from "../../data/json.ts";
import type { Entities, EntityRecord } from "../../definitions/entities.ts";
import { assert } from "../../error.ts";
import { isStoreError } from "../../store.ts";
import { applyToEntity, deletionOf, formatRow, loadEntity } from "../records/entity_row.ts";
import { formatEntityRow, isEntityRow, parseEntityRow } from "../records/row_records.ts";
import type { CacheObserver } from "./cache_observer.ts";
import type { EntityCache } from "./entity_cache.ts";
import type { KeyedData } from "./keyed_data.ts";

interface Changed {
  /** The state after all `records`; undefined if the entity does not exist, or is not loaded. */
  state: unknown;
  exists: boolean;
  /**
   * The uncommitted records, oldest first. Never empty between two handlers. Some may be whole
   * rows.
   */
  readonly records: string[];
}

export class OverlayEntities {
  /** How many entities exist. Equals the cache's `size` whenever all records are committed. */
  #size: number;
  readonly observer: CacheObserver;
  readonly #base: KeyedData;
  readonly #cache: EntityCache;
  readonly #changed = new Map<string, Changed>();

  constructor(base: KeyedData) {
    this.#base = base;
    this.#cache = base.entities;
    this.#size = base.entities.size;
    this.observer = base.entities.observer;
  }

  /** How many entities exist. */
  get size(): number {
    return this.#size;
  }

  get changedStates(): Entities {
    return new Map(Array.from(this.#changed, ([key, { state }]) => [key, state]));
  }

  get unwrittenKeys(): string[] {
    return [...this.#cache.unwrittenKeys, ...this.#changed.keys()];
  }

  isUnwritten(key: string): boolean {
    return this.#changed.has(key) || this.#cache.isUnwritten(key);
  }

  isChanged(key: string): boolean {
    return this.#changed.has(key);
  }

  /** Like {@linkcode EntityCache.get}, but the state includes uncommitted changes. */
  get(key: string): unknown {
    const changed = this.#changed.get(key);
    return changed === undefined
      ? this.#cache.get(key)
      : changed.state ??= this.#load(key, changed);
  }

  has(key: string): boolean {
    return this.#changed.get(key)?.exists ?? this.#cache.has(key);
  }

  /** An entity's approximate size in characters, without its uncommitted changes. */
  lengthOf(key: string): number {
    return this.#cache.lengthOf(key);
  }

  peek(key: string): unknown {
    const changed = this.#changed.get(key);
    return changed === undefined
      ? this.#cache.peek(key)
      : changed.state ?? this.#load(key, changed);
  }

  /** Like {@linkcode EntityCache.peekBefore}, for records that are not committed. */
  peekBefore(key: string, count: number): unknown {
    const { records = [] } = this.#changed.get(key) ?? {};
    return this.#load(key, { state: undefined, exists: true, records: records.slice(0, -count) });
  }

  /**
   * The index row for an entity on which `index` fails. The committed state suffices, because a
   * step that changes an entity must leave it indexable.
   */
  unindexedRowOf(key: string): string {
    return this.#cache.unindexedRowOf(key);
  }

  /** Up to `limit` row keys of committed entities, in order, starting at `from`. */
  keys(from: string, limit: number): string[] {
    return this.#cache.keys(from, limit);
  }

  /** Applies an uncommitted record. The parameters are as in {@linkcode EntityCache.apply}. */
  apply(record: EntityRecord, text: string, initial?: unknown): void {
    const [key] = record;
    const before = record.length === 1 ? undefined : this.get(key) ?? initial;
    const state = applyToEntity(this.#cache.code, before, record);
    this.#add(key, text, state, state !== undefined);
  }

  /** Like {@linkcode EntityCache.unload}. */
  unload(key: string): void {
    const changed = this.#changed.get(key);
    if (changed === undefined) this.#cache.unload(key);
    else changed.state = undefined;
  }

  /**
   * Returns a function that undoes all later changes of an entity. It is valid until the next
   * commit.
   */
  undoing(key: string): () => void {
    const { exists = false, records = [] } = this.#changed.get(key) ?? {};
    const { length } = records;
    const size = this.#size;
    return () => {
      this.#size = size;
      if (length === 0) this.#changed.delete(key);
      else this.#changed.set(key, { state: undefined, exists, records: records.slice(0, length) });
      this.#cache.unload(key);
      this.observer.changed?.(key);
      this.observer.recentIndex?.noteChanged(key);
    };
  }

  /**
   * Adds and returns a record that overwrites an entity on all replicas with its current state. The
   * caller must log the record. Returns undefined if no row can be made for the entity.
   */
  replicate(key: string): string | undefined {
    if (!this.has(key)) return undefined;
    let state: unknown;
    let row: string | undefined;
    try {
      state = this.get(key);
      const { version, derived: { updates } = {} } = this.#cache.code.definition;
      row = formatRow({ version, state: updates?.recorded(state) ?? state });
    } catch (error) {
      if (isStoreError(error)) throw error;
      // If the entity cannot be upgraded or encoded, replicate its stored row, provided that is
      // current.
      row = this.isChanged(key) ? undefined : this.#cache.rowOf(key);
    }
    const record = row && formatEntityRow(key, row);
    if (record !== undefined) this.#add(key, record, state, true);
    return record;
  }

  /** Moves a newly committed record, which may be a whole row, from the overlay to the cache. */
  commit(text: string): void {
    const [key, row] = isEntityRow(text) ? parseEntityRow(text) : [firstStringOf(text)];
    const changed = this.#changed.get(key);
    assert(changed?.records.shift() === text, "the records of a term are committed in order");
    const isLast = changed.records.length === 0;
    const exists = isLast ? changed.exists : text !== deletionOf(key);
    if (row === undefined) this.#cache.keep(key, text, exists);
    else this.#base.put(key, row);
    if (!exists) this.#base.group?.mark(key, false);
    if (!isLast) return;
    this.#changed.delete(key);
    this.#cache.reload(key, changed.state);
    this.observer.recentIndex?.noteChanged(key);
    assert(
      this.#changed.size > 0 || this.#size === this.#cache.size,
      "the overlay and the cache count the same entities",
    );
  }

  #add(key: string, text: string, state: unknown, exists: boolean): void {
    this.#size += Number(exists) - Number(this.has(key));
    const changed = this.#changed.get(key);
    if (changed === undefined) {
      this.#cache.unload(key);
      this.#changed.set(key, { state, exists, records: [text] });
    } else {
      changed.state = state;
      changed.exists = exists;
      changed.records.push(text);
    }
    this.observer.changed?.(key);
    this.observer.recentIndex?.noteChanged(key);
  }

  #load(key: string, { exists, records }: Changed): unknown {
    if (!exists) return undefined;
    const at = records.findLastIndex(isEntityRow);
    if (at < 0) return this.#cache.peekAfter(key, records);
    const [, row] = parseEntityRow(records[at] ?? "");
    return loadEntity(this.#cache.code, key, row, records.slice(at + 1));
  }
}
