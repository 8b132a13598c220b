// The write-back cache of an agent's entities. An entity's state can always be rebuilt from its row
// and the records since, so the decoded state can be dropped at any time: after a handler has
// thrown, or to free memory. A state is encoded when a flush needs it, not with each change.
//
// Lookup order: `#cached`, `#changed`, `#flushing`, `#pinned`, and last the rows. Eviction uses
// CLOCK (second chance), and runs between handlers. An evicted dirty entry stays in `#changed` or
// `#flushing` until its row is written, so eviction never writes.

import { searchField } from "../../contract/search_text.ts";
import type { Entities } from "../../definitions/entities.ts";
import { assert, messageOf } from "../../error.ts";
import { isStoreError, keysIn, rowKeyOf, storeError, textOfRowKey } from "../../store.ts";
import {
  applyToEntity,
  digestOfRow,
  type EntityCode,
  formatReplicaRow,
  formatRow,
  loadEntity,
  missedRow,
  parseRow,
  versionOfRow,
  withDefaults,
  withRecords,
} from "../records/entity_row.ts";
import { Digests } from "../rows/digests.ts";
import { mergeKeys, type Rows } from "../rows/rows.ts";
import type { StoreLimits, StoreRules } from "./rules.ts";
import { SortedMap } from "../rows/sorted_map.ts";
import { type CacheEntry, newEntry, overhead } from "./cache_entry.ts";
import type { CacheObserver } from "./cache_observer.ts";
import type { EntityIndex } from "../index/entity_index.ts";
import { differingFields, formatFields, noFields, parseFields } from "../index/index_rows.ts";
import { presentFields, presentWords, unsearchable } from "../index/present.ts";
import { formatUnindexed } from "../index/unindexed.ts";
import { digestOf } from "../../data/digest.ts";
import { isObject } from "../../data/record.ts";
import { requireAllStoredAsIs } from "../../data/stored_as_is.ts";
import { hasOwnApply } from "../../definitions/monitor.ts";
import { isOwnedKey, ownedPrefix } from "../../contract/owned_keys.ts";
import { endOf } from "../../store_index.ts";

export interface CacheOptions {
  readonly rows: Rows;
  readonly index: EntityIndex;
  /** The store's name, for errors. */
  readonly name: string;
  readonly limits: StoreLimits;
  readonly rules: StoreRules;
  readonly hasDigests: boolean;
  /** How many entities the store has. */
  readonly size: number;
  readonly storedDefaults?: number | undefined;
  readonly hasOwned?: boolean;
}

/** The most deferred records of an entity. Its first use applies them within one time limit. */
export const deferredMax = 32;

const endOfOwned = endOf(ownedPrefix);

export class EntityCache {
  /**
   * The capacity in characters, from the next {@linkcode trim} on. A single entity may exceed it.
   */
  lengthMax = 0;
  /**
   * Whether this replica's code is older than its group's, or lacks a needed `upgrade`. Records are
   * then stored in their entities' rows without being applied.
   */
  isOutdated = false;
  /** The digest of the defaults that all rows are known to have stored: see ../work/backfill.ts. */
  storedDefaults: number | undefined;
  /** Whether the keys with the prefix of ../../contract/owned_keys.ts are owned ones, and no entities. */
  hasOwned: boolean;
  /** The digest of the code's defaults; undefined if it has none. */
  #defaults: number | undefined;
  #size: number;
  #changedLength = 0;
  #largestLength = 0;
  #readLength = 0;
  #observer: CacheObserver = {};
  #code: EntityCode;
  readonly #options: CacheOptions;
  readonly #rows: Rows;
  /** The resident entries, in the order in which `#clockHand` visits them. */
  readonly #cached = new Map<string, CacheEntry>();
  /** Created by the first eviction, since an idle iterator keeps its Map's former tables alive. */
  #clockHand: MapIterator<CacheEntry> | undefined;
  /** The entry that this step used last, which saves a lookup. */
  #lastUsed: CacheEntry | undefined;
  /** The sum of the lengths in `#cached`, each at least `overhead`. */
  #length = 0;
  /**
   * Evicted entries that {@linkcode CacheObserver.mustKeep} holds on to. Disjoint from `#cached`.
   */
  readonly #pinned = new Map<string, CacheEntry>();
  /** The entries for the next {@linkcode trim} to evict: deleted, or cold to their agent. */
  readonly #cold: CacheEntry[] = [];
  /** The dirty entries for the next flush, resident or evicted. */
  #changed = new SortedMap<CacheEntry>();
  /**
   * The dirty entries that the current flush has yet to encode. Each is encoded before it changes
   * again.
   */
  #flushing = new SortedMap<CacheEntry>();
  /** How many entries of `#changed` were added by `import`, and not by a record. */
  #imported = 0;
  readonly #digests: Digests<CacheEntry> | undefined;

  constructor(code: EntityCode, options: CacheOptions) {
    this.#code = code;
    this.#options = options;
    this.#rows = options.rows;
    this.#size = options.size;
    this.hasOwned = options.hasOwned ?? false;
    this.#defaults = defaultsDigestOf(code);
    this.storedDefaults = options.size === 0 ? this.#defaults : options.storedDefaults;
    this.#forgetOtherDefaults();
    this.#digests = options.hasDigests ? new Digests(options.rows) : undefined;
  }

  /** How many entities exist, cached or not. */
  get size(): number {
    return this.#size;
  }

  hasMoreThan(count: number): boolean {
    return this.#size > count;
  }

  get hasDefaults(): boolean {
    return this.#defaults !== undefined;
  }

  /** Whether each row is known to have stored the defaults of the present code. */
  get hasAllDefaults(): boolean {
    return this.storedDefaults === this.#defaults;
  }

  set hasAllDefaults(isKnown: boolean) {
    this.storedDefaults = isKnown ? this.#defaults : undefined;
  }

  /** Code with other defaults writes rows that may lack the earlier ones. */
  #forgetOtherDefaults(): void {
    if (!this.hasAllDefaults) this.storedDefaults = undefined;
  }

  /** The approximate characters of all dirty entities. */
  get changedLength(): number {
    return this.#changedLength;
  }

  /** The approximate characters of the largest dirty entity. */
  get largestLength(): number {
    return this.#largestLength;
  }

  /** The characters of all rows that were read so far. */
  get readLength(): number {
    return this.#readLength;
  }

  get observer(): CacheObserver {
    return this.#observer;
  }

  get code(): EntityCode {
    return this.#code;
  }

  /** How many entities have changed by records since the last flush began. */
  get changes(): number {
    return this.#changed.size - this.#imported;
  }

  /**
   * The state of each entity that waits for the next flush; undefined for one that is not loaded.
   */
  get changedStates(): Entities {
    return new Map(this.#changed.values().map(({ key, state }) => [key, state]));
  }

  /** The keys of the entities whose rows are out of date. */
  get unwrittenKeys(): string[] {
    return this.#unwritten.map(({ key }) => key);
  }

  isUnwritten(key: string): boolean {
    const rowKey = rowKeyOf(key);
    return (this.#changed.get(rowKey) ?? this.#flushing.get(rowKey)) !== undefined;
  }

  /**
   * Whether an entity has records that its row lacks. A dirty entity may have none, if its step was
   * rolled back.
   */
  hasRecords(key: string): boolean {
    return (this.#existing(key).records?.length ?? 0) > 0;
  }

  get isChanged(): boolean {
    return this.#changed.size > 0;
  }

  /**
   * The state of an entity, for a handler; undefined if it has none.
   *
   * @throws {Error} if its row is damaged, or the code cannot read it.
   */
  get(key: string): unknown {
    return this.#loaded(this.#use(key));
  }

  /**
   * Loads an entity so that a record can be applied. Unlike {@linkcode get}, it does not fill in
   * missing schema defaults if the state is already loaded.
   */
  load(key: string): void {
    const entry = this.#use(key);
    if (entry.state === undefined) this.#loaded(entry);
  }

  has(key: string): boolean {
    return this.#use(key).exists;
  }

  /** Like {@linkcode get}, but has no effect on which entities are cached. */
  peek(key: string): unknown {
    const rowKey = rowKeyOf(key);
    const entry = this.#find(key, rowKey);
    if (entry?.exists === false) return undefined;
    return withDefaults(this.#code.definition, entry?.state) ??
      loadEntity(this.#code, key, this.#rowOf(rowKey), entry?.records);
  }

  /**
   * What queries read of an entity, if that saves loading it; otherwise undefined. An entity in
   * memory may have changed since the index got its projection.
   */
  projectionOf(key: string): unknown {
    const rowKey = rowKeyOf(key);
    if (this.isOutdated || this.#find(key, rowKey) !== undefined) return undefined;
    const text = this.#options.index.projectionOf(rowKey);
    const row = text === undefined ? undefined : parseRow(text);
    return row?.version === this.#code.definition.version ? row.state : undefined;
  }

  /** About how many characters an entity has. This runs none of the agent's code. */
  lengthOf(key: string): number {
    const rowKey = rowKeyOf(key);
    return (this.#find(key, rowKey) ?? this.#rows.get("entity", rowKey))?.length ?? 0;
  }

  /**
   * Builds a new object with an entity's state after the `later` records. The cache is unchanged.
   */
  peekAfter(key: string, later: readonly string[]): unknown {
    const rowKey = rowKeyOf(key);
    const { records = [] } = this.#find(key, rowKey) ?? {};
    return loadEntity(this.#code, key, this.#rowOf(rowKey), [...records, ...later]);
  }

  /** Builds a new object with an entity's state before its last `count` records. */
  peekBefore(key: string, count: number): unknown {
    const { rowKey, records = [] } = this.#use(key);
    return loadEntity(this.#code, key, this.#rowOf(rowKey), records.slice(0, -count));
  }

  /** The version of the code that has written the row of an entity. */
  versionOf(key: string): number {
    return this.#use(key).version;
  }

  /** The row that an entity has with all of its changes so far; undefined if it does not exist. */
  rowOf(key: string): string | undefined {
    const rowKey = rowKeyOf(key);
    const entry = this.#find(key, rowKey);
    if (entry !== undefined) this.#encodeRow(entry);
    return this.#rowOf(rowKey);
  }

  /** Up to `limit` row keys of existing entities, dirty ones included, in order from `from`. */
  keys(from: string, limit: number): string[] {
    const keys = this.allKeys(from, limit);
    if (!this.hasOwned || (keys.at(-1) ?? "") < ownedPrefix) return keys;
    const owned = keys.findIndex(isOwnedKey);
    if (owned < 0) return keys;
    return keys.slice(0, owned).concat(this.allKeys(endOfOwned, limit - owned));
  }

  /** Call this before the first owned key is written. The deletion of an entity that had such a key must precede that. */
  beginOwning(): void {
    for (const entry of this.#unwritten) if (isOwnedKey(entry.key)) this.#encodeRow(entry);
    this.hasOwned = true;
  }

  /** Like {@linkcode keys}, with the keys that entities own. A copy needs those too. */
  allKeys(from: string, limit: number): string[] {
    const sources = [this.#changed, this.#flushing];
    return mergeKeys(
      [
        (from, limit) => this.#rows.keys("entity", from, limit),
        ...sources.map((entries) => entries.keys.bind(entries)),
      ],
      { from, limit },
      (key) => (this.#changed.get(key) ?? this.#flushing.get(key))?.exists ?? true,
    );
  }

  /**
   * Applies a record to its entity. A record with only a key deletes the entity.
   *
   * @param initial The initial state that the handler was given, if the entity did not exist.
   */
  apply(record: readonly [key: string, record?: unknown], text: string, initial?: unknown): void {
    const [key] = record;
    const entry = this.#use(key);
    const state = record.length === 1 ? undefined : entry.state ?? this.#loaded(entry) ?? initial;
    entry.state = applyToEntity(this.#code, state, record);
    this.#add(entry, text, entry.state !== undefined);
  }

  /** Adds a record to an entity without applying it. It is applied when the state is needed. */
  keep(key: string, text: string, exists = true): void {
    const entry = this.#use(key);
    entry.state = undefined;
    this.#add(entry, text, exists);
  }

  /**
   * Like {@linkcode keep}, for a record that cannot fail, and without decoding the entity's row.
   * Returns false and adds nothing if the record should be applied now.
   */
  defer(key: string, text: string): boolean {
    const entry = this.#use(key, false);
    const isCurrent = entry.version === Infinity || entry.version === this.#code.definition.version;
    const mayWait = isCurrent && entry.state === undefined &&
      (entry.records?.length ?? 0) < deferredMax;
    if (mayWait) this.#add(entry, text, true);
    return mayWait;
  }

  /** Drops the decoded state of an entity, because that object was changed outside the cache. */
  unload(key: string): void {
    this.#use(key).state = undefined;
  }

  /** Sets an entity's decoded state, which must already reflect all of the entity's records. */
  reload(key: string, state: unknown): void {
    this.#use(key).state = state;
  }

  /**
   * Marks an entity's row as lost, unless the cache has an entry for it. Returns whether the row
   * was marked.
   */
  lose(key: string): boolean {
    const rowKey = rowKeyOf(key);
    if (this.#find(key, rowKey) !== undefined) return false;
    this.#rows.set("entity", rowKey, missedRow);
    this.#options.index.dropProjection(rowKey, false);
    return true;
  }

  forgetObserver(): void {
    this.#observer = {};
    this.#pinned.clear();
  }

  /**
   * Returns a function that undoes all later changes of an entity. It is valid until a flush
   * begins.
   */
  undoing(key: string): () => void {
    const entry = this.#use(key);
    const { exists } = entry;
    const length = entry.records?.length ?? 0;
    return () => {
      entry.records?.splice(length);
      this.#size += Number(exists) - Number(entry.exists);
      entry.exists = exists;
      entry.state = undefined;
      this.#observer.changed?.(key);
      this.#observer.recentIndex?.noteChanged(key);
    };
  }

  /**
   * Adds or replaces an entity, given an encoded row of any version.
   *
   * @param isSame Whether the row only re-encodes the current state, so that the decoded state, the
   * digest and the index stay valid.
   */
  put(key: string, row: string, isSame = false): void {
    const rowKey = rowKeyOf(key);
    const entry = this.#find(key, rowKey);
    if (entry !== undefined) {
      this.#encodeRow(entry);
      entry.exists = true;
      this.#noteRow(entry, row);
      if (!isSame) entry.state = undefined;
    }
    const before = isSame ? row : this.#rowOf(rowKey);
    if (before === undefined) this.#size++;
    this.hasAllDefaults = false;
    if (!isSame) this.#digests?.add(digestOfRow(row) - digestOfRow(before), undefined, false);
    this.#rows.set("entity", rowKey, row);
    if (!isSame) this.reindex(key, row !== before);
    this.#observer.changed?.(key);
  }

  /**
   * Recomputes an existing entity's index rows with the current code. Returns the fields whose
   * indexed values were wrong, or none if the entity was already marked as unindexed.
   *
   * @param isChanged Whether the entity's row has changed since it was indexed.
   */
  reindex(key: string, isChanged = false): string[] {
    const { index } = this.#options;
    if (!index.isUsed) return [];
    const entry = this.#existing(key);
    this.#encodeRow(entry);
    const before = entry.indexed ??= index.textOf(entry.rowKey);
    const hasNewWords = this.#index(entry, false, isChanged);
    if (before === entry.indexed && !hasNewWords) return [];
    this.#observer.recentIndex?.noteChanged(key);
    const previous = parseFields(before);
    const next = parseFields(entry.indexed);
    if (previous.unindexed) return [];
    const differing = differingFields(previous.fields, next.fields);
    return hasNewWords || previous.hasWords !== next.hasWords
      ? [...differing, searchField]
      : differing;
  }

  /** The `fields` row that the index has for an entity. An entity in memory keeps it. */
  fieldsRowOf(key: string): string {
    const rowKey = rowKeyOf(key);
    const entry = this.#find(key, rowKey);
    if (entry === undefined) return this.#options.index.textOf(rowKey);
    if (entry.version === Infinity) return noFields;
    return entry.indexed ??= this.#options.index.textOf(rowKey);
  }

  /**
   * The `fields` row for an existing entity that the code cannot index. See {@linkcode reindex} for
   * `isChanged`.
   */
  unindexedRowOf(key: string, isChanged = false, former?: string): string {
    const { index } = this.#options;
    const { rowKey, records = [], isImported } = this.#existing(key);
    return formatUnindexed(this.#code.definition, {
      former: former ?? index.textOf(rowKey),
      isChanged: isChanged || isImported || records.length > 0,
      stale: index.stale,
    });
  }

  /**
   * Adds a new entity from its decoded state. Encoding is deferred until its first use or flush.
   */
  import(key: string, state: unknown): void {
    this.#code.definition.derived?.updates?.complete(state);
    const entry = { ...newEntry(key, rowKeyOf(key)), state, exists: true, isImported: true };
    this.#changed.set(entry.rowKey, entry);
    this.#imported++;
    this.#size++;
    this.#observer.recentIndex?.noteChanged(key);
  }

  /** Switches to another definition of the agent, or to other attrs, and empties the cache. */
  recode(code: EntityCode): void {
    // The records of dirty entities must be applied by the old code.
    for (const entry of this.#unwritten) this.#encodeRow(entry);
    this.#code = code;
    this.#defaults = defaultsDigestOf(code);
    this.#forgetOtherDefaults();
    for (const key of [...this.#cached.keys(), ...this.#pinned.keys()]) {
      this.#observer.changed?.(key);
    }
    this.#lastUsed = undefined;
    this.#cached.clear();
    this.#clockHand = undefined;
    this.#pinned.clear();
    this.#length = 0;
  }

  /** Evicts cold entities, and then others until the cache is within its limits. Call it only between handlers. */
  trim(): void {
    const entitiesMax = this.#options.limits.entities;
    const cached = this.#cached;
    this.#lastUsed = undefined;
    for (let entry; (entry = this.#cold.pop()) !== undefined;) {
      if (cached.get(entry.key) === entry) this.#evict(entry);
    }
    while (cached.size > entitiesMax || (this.#length > this.lengthMax && cached.size > 1)) {
      const entry = this.#clockHand?.next().value ??
        (this.#clockHand = cached.values()).next().value;
      assert(entry !== undefined, "a full cache has an entry");
      if (entry.isUsed) {
        entry.isUsed = false;
        cached.delete(entry.key);
        cached.set(entry.key, entry);
      } else this.#evict(entry);
    }
  }

  #evict(entry: CacheEntry): void {
    this.#cached.delete(entry.key);
    this.#length -= entry.length;
    assert(this.#length >= overhead * this.#cached.size, "the cache's length covers its entries");
    assert(!this.#pinned.has(entry.key), "a cached entity is not pinned");
    if (this.#observer.mustKeep?.(entry.key, entry.state)) this.#pinned.set(entry.key, entry);
    else if (this.#options.rules.mayForget(this.#changed.get(entry.rowKey) !== undefined)) {
      this.#changed.delete(entry.rowKey);
    }
    this.#observer.changed?.(entry.key);
  }

  /** Asserts the invariants that take a pass over all entries. */
  check(): void {
    const length = this.#cached.values().reduce((sum, entry) => sum + entry.length, 0);
    assert(length === this.#length, "the cache's length is that of its entries");
    for (const entry of this.#unwritten) {
      assert(this.#find(entry.key, entry.rowKey) === entry, "an entity has one entry");
    }
    for (const { key, records = [] } of this.#cached.values()) {
      assert(records.length === 0 || this.isUnwritten(key), "each record waits for a flush");
    }
    this.#observer.recentIndex?.check();
  }

  /** Hands all dirty entries to a new flush. Later changes belong to the next flush. */
  beginFlush(): void {
    assert(this.#flushing.size === 0, "the last flush has encoded all of its entities");
    this.#lastUsed = undefined;
    this.#flushing = this.#changed;
    this.#changed = new SortedMap();
    this.#changedLength = this.#largestLength = this.#imported = 0;
    this.#digests?.beginFlush();
  }

  /**
   * Encodes the current flush's entities, and yields the length of each. It skips those that were
   * encoded early because a handler needed them. Going in key order gives locality: an entity's
   * index rows are on pages that were just read.
   */
  *encode(): Generator<number, void> {
    for (const rowKey of this.#flushing.keysInRuns()) {
      const entry = this.#flushing.get(rowKey);
      if (entry !== undefined) yield this.#encodeRow(entry);
    }
    assert(this.#flushing.size === 0, "a flush encodes all of its entities");
    this.#digests?.writeSum();
  }

  /**
   * Begins to sum the digests of all entities as they are now, to compare replicas. The generator
   * yields the length of each dirty entity that it encodes, and returns the sum. Later changes do
   * not affect the sum.
   */
  beginAudit(): Generator<number, number> {
    this.#lastUsed = undefined;
    this.#digests?.beginAudit(this.#unwritten);
    return this.#audit();
  }

  *#audit(): Generator<number, number> {
    for (const entry of this.#digests?.unaudited ?? []) yield this.#encodeRow(entry);
    return this.#digests?.auditSum ?? 0;
  }

  get #unwritten(): CacheEntry[] {
    return [...this.#flushing.values(), ...this.#changed.values()];
  }

  #find(key: string, rowKey: string): CacheEntry | undefined {
    return this.#cached.get(key) ?? this.#changed.get(rowKey) ?? this.#flushing.get(rowKey) ??
      this.#pinned.get(key);
  }

  /** The entry of an entity that is known to exist, or a temporary entry that is not cached. */
  #existing(key: string): CacheEntry {
    const rowKey = rowKeyOf(key);
    return this.#find(key, rowKey) ?? { ...newEntry(key, rowKey), exists: true };
  }

  /**
   * Brings an entity into the cache, and returns its entry, ready to be changed. The entity is
   * encoded first if it was imported, or if a running flush or audit needs its current state.
   */
  #use(key: string, decodes = true): CacheEntry {
    if (this.#lastUsed?.key === key) return this.#lastUsed;
    const cached = this.#cached.get(key);
    if (cached !== undefined) cached.isUsed = true;
    const entry = this.#lastUsed = cached ?? this.#admit(key, decodes);
    const isNeeded = this.#flushing.size > 0 && this.#flushing.get(entry.rowKey) !== undefined;
    if (isNeeded || entry.isImported || this.#digests?.unaudited.has(entry)) this.#encodeRow(entry);
    return entry;
  }

  #admit(key: string, decodes: boolean): CacheEntry {
    const rowKey = rowKeyOf(key);
    const entry = this.#find(key, rowKey) ?? this.#read(key, rowKey, decodes);
    this.#pinned.delete(key);
    this.#cached.set(key, entry);
    this.#length += entry.length;
    return entry;
  }

  #read(key: string, rowKey: string, decodes: boolean): CacheEntry {
    const entry = newEntry(key, rowKey);
    const row = this.#rowOf(rowKey);
    if (row === undefined) return entry;
    entry.exists = true;
    this.#noteRow(entry, row);
    try {
      if (decodes && !this.isOutdated) entry.state = loadEntity(this.#code, key, row);
    } catch {
      // Defer the error until the state is needed, so that the entity can still be deleted.
    }
    return entry;
  }

  #loaded(entry: CacheEntry): unknown {
    if (!entry.exists || entry.state !== undefined) {
      return withDefaults(this.#code.definition, entry.state);
    }
    const { key, rowKey, records } = entry;
    return entry.state = loadEntity(this.#code, key, this.#rowOf(rowKey), records);
  }

  #rowOf(rowKey: string): string | undefined {
    const row = this.#rows.get("entity", rowKey);
    this.#readLength += row?.length ?? 0;
    if (row !== missedRow) return row;
    throw storeError(
      this.#options.name,
      `the row ${JSON.stringify(rowKey)} of table entity was damaged`,
    );
  }

  #add(entry: CacheEntry, text: string, exists: boolean): void {
    if (this.#changed.get(entry.rowKey) === undefined) {
      this.#changed.set(entry.rowKey, entry);
      this.#changedLength += entry.length;
    }
    if (entry.records === undefined) entry.records = [text];
    else entry.records.push(text);
    this.#resize(entry, entry.length + text.length);
    this.#changedLength += text.length;
    if (entry.length > this.#largestLength) this.#largestLength = entry.length;
    this.#size += Number(exists) - Number(entry.exists);
    entry.exists = exists;
    this.#observer.changed?.(entry.key);
    this.#observer.recentIndex?.noteChanged(entry.key, true);
  }

  #resize(entry: CacheEntry, length: number): void {
    if (this.#cached.get(entry.key) === entry) this.#length += length - entry.length;
    entry.length = length;
  }

  /**
   * Encodes a dirty entity into its row in memory, and updates its index rows and digest. Returns
   * the entity's length.
   */
  #encodeRow(entry: CacheEntry): number {
    const { rowKey } = entry;
    const isFlushing = this.#flushing.get(rowKey) !== undefined;
    if (!isFlushing && this.#changed.get(rowKey) === undefined) return entry.length;
    const row = this.#encoded(entry);
    if (this.#options.index.isUsed) {
      if (entry.version === Infinity) entry.indexed = noFields;
      this.#index(entry, isFlushing);
    }
    if (isFlushing) this.#rows.setFlushing("entity", rowKey, row);
    else this.#rows.set("entity", rowKey, row);
    (isFlushing ? this.#flushing : this.#changed).delete(rowKey);
    if (entry.isImported && !isFlushing) this.#imported--;
    assert(this.#imported >= 0, "each imported entity was counted");
    entry.isImported = false;
    entry.records = undefined;
    const isCold = entry.state && this.#code.definition.derived?.isCold?.(entry.state);
    if (isCold || !entry.exists) this.#cold.push(entry);
    const { digest } = entry;
    this.#noteRow(entry, row);
    this.#digests?.add(entry.digest - digest, entry, isFlushing);
    this.#observer.recentIndex?.noteWritten(entry.key);
    return entry.length;
  }

  /** Updates the index rows of an entity. Returns whether it has written a `words` row. */
  #index(entry: CacheEntry, isFlushing: boolean, isChanged = false): boolean {
    const { index } = this.#options;
    const { definition, definition: { version, sortable = [] } } = this.#code;
    const { key, rowKey } = entry;
    if (this.isOutdated && entry.exists) {
      index.skip(rowKey, isFlushing);
      return false;
    }
    const before = entry.indexed ?? index.textOf(rowKey);
    const loaded = { peek: () => this.#loaded(entry) };
    const fields = entry.exists && definition.index && presentFields(loaded, definition, key);
    let hasNewWords = false;
    if (fields instanceof Error) {
      this.#observer.unindexed?.(key, fields.message);
      entry.indexed = this.unindexedRowOf(key, isChanged, before);
    } else if (fields) {
      const words = presentWords(loaded, definition, key);
      if (words instanceof Error) this.#observer.unindexed?.(key, words.message);
      const hasWords = typeof words === "string" && words !== "";
      hasNewWords = hasWords && (before === noFields || words !== index.wordsOf(rowKey));
      if (hasWords && hasNewWords) index.setWords(rowKey, words, isFlushing);
      const state = definition.derived?.projection?.(entry.state);
      if (state) index.setProjection(rowKey, formatRow({ version, state }), isFlushing);
      const unindexed = words instanceof Error ? unsearchable : undefined;
      entry.indexed = formatFields({
        sortable,
        fields,
        unindexed,
        hasProjection: !!state,
        hasWords,
      });
    } else entry.indexed = noFields;
    index.replace(rowKey, before, entry.indexed, isFlushing);
    return hasNewWords;
  }

  #noteRow(entry: CacheEntry, row: string | null): void {
    entry.version = row === null ? Infinity : versionOfRow(row);
    if (this.#digests !== undefined) entry.digest = digestOfRow(row);
    this.#resize(entry, overhead + entry.key.length + (row?.length ?? 0));
  }

  #encoded(entry: CacheEntry): string | null {
    if (!entry.exists) return null;
    const { key, rowKey, records = [] } = entry;
    const { version } = this.#code.definition;
    if (this.isOutdated) return withRecords(key, this.#rowOf(rowKey), records, version);
    try {
      const loaded = this.#loaded(entry);
      const { definition } = this.#code;
      const state = definition.derived?.updates?.stored(loaded) ?? loaded;
      if (state !== loaded && definition.derived?.updates?.lacksDefault(loaded)) {
        this.hasAllDefaults = false;
      }
      // The step of an update has checked its values, but that of `apply` only its small fields.
      if (hasOwnApply(definition) && isObject(loaded)) requireAllStoredAsIs(loaded);
      if (this.#digests === undefined) return formatRow({ version, state });
      return formatReplicaRow(key, version, state);
    } catch (error) {
      if (isStoreError(error) || entry.isImported) throw error;
      this.#observer.unwritable?.(key, messageOf(error));
      return withRecords(key, this.#rowOf(rowKey), records, version);
    }
  }
}

function defaultsDigestOf({ definition }: EntityCode): number | undefined {
  const defaults = [...definition.derived?.updates?.defaults().values() ?? []].flat();
  return defaults.length === 0 ? undefined : digestOf(defaults.sort());
}

/** The keys of all entities, in the order of their rows. Entities may change meanwhile. */
export function* entityKeysIn(cache: Pick<EntityCache, "keys">): Generator<string, void> {
  const reader = { keys: (_: unknown, from: string, limit: number) => cache.keys(from, limit) };
  for (const rowKey of keysIn(reader, "entity")) yield textOfRowKey(rowKey);
}

/** The first entity whose key has the prefix of owned keys. */
export function reservedKeyIn(cache: Pick<EntityCache, "keys">): string | undefined {
  return cache.keys(ownedPrefix, 1).filter(isOwnedKey).map(textOfRowKey)[0];
}
