// An index in memory of the recent entities: those whose changes the store may still lack, or whose
// changes are not committed. A list takes them from here, and all others from the store, so it is
// the same whether or not a flush in progress has reached the store.
//
// The first list creates this index. It is updated lazily: each list indexes only the entities that
// have changed since the previous list.

import type { AgentDefinition } from "../../contract/definition.ts";
import { assert } from "../../error.ts";
import { rowKeyOf, textOfRowKey } from "../../store.ts";
import type { EntityIndex } from "./entity_index.ts";
import { type IndexEntry, indexEntryOf } from "./index_entry.ts";
import { noFields, parseFields } from "./index_rows.ts";
import { MemoryIndex } from "./memory_index.ts";
import { presentFields, presentWords, unsearchable } from "./present.ts";

/** Access to the entities' current states, including changes that are not in rows yet. */
export interface RecentSource {
  readonly observer: { recentIndex?: RecentIndex };
  readonly unwrittenKeys: readonly string[];
  isUnwritten(key: string): boolean;
  keys(from: string, limit: number): string[];
  peek(key: string): unknown;
  unindexedRowOf(key: string): string;
}

/** What one version of the store has for the recent entities. */
interface StoredEntries {
  readonly version: unknown;
  readonly index: MemoryIndex;
  /** The row keys that `index` has yet to get. */
  readonly unread: Set<string>;
  /** How many keys the last read has left in `unread`. */
  backlog: number;
}

/** An update with a limit ends early once it has indexed this many characters of words. */
const wordsLengthMax = 500_000;

export class RecentIndex {
  /** The recent entities that exist, as they are now. */
  readonly present: MemoryIndex = new MemoryIndex();
  readonly #entities: RecentSource;
  readonly #index: EntityIndex;
  /** The row keys of the recent entities, also of the deleted ones. */
  readonly #rowKeys = new Set<string>();
  /** The keys of the recent entities that have changed since {@linkcode update}. */
  readonly #changed: Set<string>;
  /** How many keys the last `update` has left in `#changed`. */
  #backlog = 0;
  /** The row keys of those in `present` that the code cannot index. */
  readonly #unindexed = new Set<string>();
  #hasWords = false;
  /** The recent entities as the store has them; undefined until a count needs them. */
  #stored: StoredEntries | undefined;

  constructor(entities: RecentSource, index: EntityIndex) {
    this.#entities = entities;
    this.#index = index;
    this.#changed = new Set([...entities.unwrittenKeys, ...index.pendingKeys.map(textOfRowKey)]);
  }

  /** The row keys of the recent entities that the code cannot index. */
  get unindexed(): ReadonlySet<string> {
    return this.#unindexed;
  }

  /** Whether an entity is recent, so that the store's index may be out of date for it. */
  has(rowKey: string): boolean {
    assert(this.#backlog === 0, "update() has finished before a read");
    return this.#rowKeys.size > 0 && this.#rowKeys.has(rowKey);
  }

  /** Whether an entity has changes that its rows lack. */
  isUnwritten(key: string): boolean {
    return this.#entities.isUnwritten(key);
  }

  /** Call this when an entity or its index rows may have changed. */
  noteChanged(key: string, isUnwritten = false): void {
    if (isUnwritten || this.#isRecent(key)) this.#changed.add(key);
    else this.#drop(key);
  }

  /** Call this when the rows of an entity have caught up with its state. */
  noteWritten(key: string): void {
    if (!this.#isRecent(key)) this.#drop(key);
  }

  /** Drops the entities for which the store is now up to date. */
  noteFlushed(): void {
    for (const key of this.#changed) this.noteWritten(key);
    for (const rowKey of this.#rowKeys) this.noteWritten(textOfRowKey(rowKey));
  }

  /** Makes later updates index the entities' words too, which only a search needs. */
  includeWords(): void {
    if (this.#hasWords) return;
    this.#hasWords = true;
    this.#backlog = 0;
    for (const rowKey of this.#rowKeys) this.#changed.add(textOfRowKey(rowKey));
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
    let length = 0;
    for (const key of this.#changed) {
      const isLong = length > wordsLengthMax && most !== Infinity;
      if (isLong && this.#changed.size < backlog) this.#backlog = this.#changed.size;
      if (this.#changed.size <= this.#backlog) return false;
      const rowKey = rowKeyOf(key);
      const entry = this.#entities.isUnwritten(key)
        ? this.#unwrittenEntryOf(definition, key)
        : this.#writtenEntryOf(rowKey);
      length += entry?.words.length ?? 0;
      if (!this.#rowKeys.has(rowKey)) this.#stored?.unread.add(rowKey);
      this.#rowKeys.add(rowKey);
      this.#set(rowKey, entry);
      this.#changed.delete(key);
    }
    return true;
  }

  /**
   * The recent entities as the store's index has them, without their words, so that a count can
   * take them out. Undefined if some are still to be read. `most` is as in {@linkcode update}.
   */
  readStored(most = Infinity): MemoryIndex | undefined {
    const version = this.#index.read(({ version }) => version);
    if (this.#stored === undefined || this.#stored.version !== version) {
      const unread = new Set(this.#rowKeys);
      this.#stored = { version, index: new MemoryIndex(), unread, backlog: 0 };
    }
    const { index, unread, backlog } = this.#stored;
    this.#stored.backlog = Math.max(0, Math.min(backlog || Infinity, unread.size) - most);
    for (const rowKey of unread) {
      if (unread.size <= this.#stored.backlog) return undefined;
      const text = this.#index.storedTextOf(rowKey);
      if (text !== noFields) index.set(rowKey, indexEntryOf(parseFields(text)));
      unread.delete(rowKey);
    }
    return index;
  }

  /** Asserts that no change is missing, which takes a pass over the recent entities. */
  check(): void {
    const isKnown = (key: string) => this.#changed.has(key) || this.#rowKeys.has(rowKeyOf(key));
    assert(this.#entities.unwrittenKeys.every(isKnown), "the index knows each unwritten entity");
    assert(
      this.#index.pendingKeys.map(textOfRowKey).every(isKnown),
      "the index knows each entity whose rows wait for a flush",
    );
  }

  #isRecent(key: string): boolean {
    return this.#entities.isUnwritten(key) || this.#index.isPending(rowKeyOf(key));
  }

  #writtenEntryOf(rowKey: string): IndexEntry | undefined {
    const entry = this.#index.entryOf(rowKey, this.#hasWords);
    if (entry !== undefined) return entry;
    // An entity without fields has no `fields` row either.
    const exists = this.#entities.keys(rowKey, 1)[0] === rowKey;
    return exists ? indexEntryOf(parseFields(noFields)) : undefined;
  }

  #unwrittenEntryOf(definition: AgentDefinition, key: string): IndexEntry | undefined {
    const entities = this.#entities;
    const fields = presentFields(entities, definition, key);
    if (fields === undefined) return undefined;
    if (fields instanceof Error) return indexEntryOf(parseFields(entities.unindexedRowOf(key)));
    const row = { fields, sortable: definition.sortable ?? [] };
    const words = this.#hasWords ? presentWords(entities, definition, key) : "";
    if (words instanceof Error) return indexEntryOf({ ...row, unindexed: unsearchable });
    return indexEntryOf(row, words);
  }

  #set(rowKey: string, entry: IndexEntry | undefined): void {
    this.present.set(rowKey, entry);
    if (entry?.row.unindexed) this.#unindexed.add(rowKey);
    else if (this.#unindexed.size > 0) this.#unindexed.delete(rowKey);
  }

  #drop(key: string): void {
    const rowKey = rowKeyOf(key);
    this.#changed.delete(key);
    if (!this.#rowKeys.delete(rowKey)) return;
    this.#set(rowKey, undefined);
    this.#stored?.index.set(rowKey, undefined);
    this.#stored?.unread.delete(rowKey);
  }
}

/** The recent index of these entities, created on first use. */
export function recentIndexOf(entities: RecentSource, index: EntityIndex): RecentIndex {
  return entities.observer.recentIndex ??= new RecentIndex(entities, index);
}
