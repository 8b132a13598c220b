// The rows of one collection, as the entities of its index. A row's key in the store is its key in the index. A write only
// notes that key, and the flush that stores the row indexes it. Rows that wait for their purge stay in the index.

import type { AgentDefinition } from "../../contract/definition.ts";
import { ownedPrefix, ownerOf } from "../../contract/owned_keys.ts";
import type { ListedRow, RowId } from "../../contract/rows.ts";
import { searchField } from "../../contract/search_text.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { anyField } from "../../definitions/index_code.ts";
import { assert, messageOf } from "../../error.ts";
import { boundOf, rowKeyOf, textOfRowKey } from "../../store.ts";
import type { EntityIndex } from "../index/entity_index.ts";
import { differingFields, formatFields, noFields, parseFields } from "../index/index_rows.ts";
import { presentFields, presentWords, unsearchable } from "../index/present.ts";
import type { RecentIndex, RecentSource } from "../index/recent_index.ts";
import { placeOfRow } from "../records/owned_head.ts";
import type { Rows } from "../rows/rows.ts";
import type { EntityCache } from "./entity_cache.ts";
import type { IndexedEntities } from "./indexed_data.ts";

const idOf = (key: string) => valueOfSortKey(placeOfRow(key)?.position ?? "") as RowId;

export class IndexedRows implements IndexedEntities {
  /** The code that indexes the rows: a stand-in agent whose state is a {@linkcode ListedRow}. */
  code: { readonly definition: AgentDefinition };
  readLength = 0;
  readonly #name: string;
  readonly #index: EntityIndex;
  readonly #rows: Rows;
  readonly #owners: EntityCache;
  /** The keys whose index rows are out of date: for the next flush, and for the current one. */
  #changed = new Set<string>();
  #flushing = new Set<string>();
  /** A lower bound of how many keys there have been. */
  #countMin = 0;

  constructor(name: string, index: EntityIndex, rows: Rows, owners: EntityCache) {
    this.#name = name;
    this.#index = index;
    this.#rows = rows;
    this.#owners = owners;
    this.code = this.recode();
  }

  /** Switches to the agent's current definition. */
  recode(): { readonly definition: AgentDefinition } {
    const { type, version, derived } = this.#owners.code.definition;
    const definition = derived?.rowIndexes?.get(this.#name) ?? { type, version } as AgentDefinition;
    this.#owners.observer.collections?.delete(this.#name);
    return this.code = { definition };
  }

  get isOutdated(): boolean {
    return this.#owners.isOutdated;
  }

  get observer(): { recentIndex?: RecentIndex } {
    return (this.#owners.observer.collections ??= new Map()).getOrInsertComputed(
      this.#name,
      () => ({}),
    );
  }

  get unwrittenKeys(): string[] {
    return [...this.#flushing, ...this.#changed];
  }

  isUnwritten(key: string): boolean {
    return this.#changed.has(key) || this.#flushing.has(key);
  }

  /**
   * Lists the keys that entities own, in all collections. Skipping other collections here could
   * take unbounded time, so {@linkcode rowOf} does that.
   */
  keys(from: string, limit: number): string[] {
    const start = rowKeyOf(ownedPrefix);
    return this.#rows.keys("entity", from > start ? from : start, limit, boundOf(start));
  }

  hasMoreThan(count: number): boolean {
    if (this.#countMin <= count) this.#countMin = this.keys("", count + 1).length;
    return this.#countMin > count;
  }

  rowOf(key: string, rows: Rows = this.#rows): string | undefined {
    if (placeOfRow(key)?.name !== this.#name) return undefined;
    const text = rows.get("entity", rowKeyOf(key));
    this.readLength += text?.length ?? 0;
    return text;
  }

  peek(key: string, rows: Rows = this.#rows): ListedRow | undefined {
    const text = this.rowOf(key, rows);
    if (text === undefined) return undefined;
    const codec = this.#owners.code.definition.derived?.rowCodecs?.get(this.#name);
    assert(codec !== undefined, "only the rows of a declared collection are read");
    return { key: ownerOf(key), id: idOf(key), row: codec.decode(text) };
  }

  fieldsRowOf(key: string): string {
    return this.#index.textOf(rowKeyOf(key));
  }

  /** A row that the code cannot index keeps only its owner and its id. */
  unindexedRowOf(key: string): string {
    const { sortable = [] } = this.code.definition;
    const fields = { key: ownerOf(key), id: idOf(key) };
    return formatFields({ sortable, fields, unindexed: { unknown: [anyField], words: [] } });
  }

  /** A view of these rows that includes a leader's uncommitted changes, which `rows` has. */
  under(rows: Rows): RecentSource {
    if (rows === this.#rows) return this;
    const unwrittenKeys = () => [...this.unwrittenKeys, ...this.#keysChangedIn(rows)];
    return {
      observer: this.observer,
      get unwrittenKeys(): string[] {
        return unwrittenKeys();
      },
      isUnwritten: (key) => this.isUnwritten(key) || rows.isChanged("entity", rowKeyOf(key)),
      keys: (from, limit) => this.keys(from, limit),
      peek: (key) => this.peek(key, rows),
      unindexedRowOf: (key) => this.unindexedRowOf(key),
    };
  }

  #keysChangedIn(rows: Rows): string[] {
    return rows.changedKeys("entity").map(textOfRowKey)
      .filter((key) => placeOfRow(key)?.name === this.#name);
  }

  /** Call this before the text of a row changes. */
  beforeChange(key: string): void {
    if (this.#flushing.has(key)) this.#write(key);
    this.#changed.add(key);
    this.observer.recentIndex?.noteChanged(key, true);
  }

  beginFlush(): void {
    assert(this.#flushing.size === 0, "the last flush has indexed all of its rows");
    this.#flushing = this.#changed;
    this.#changed = new Set();
  }

  /** Indexes the rows of the current flush, and yields the length of each. */
  *encode(): Generator<number, void> {
    for (const key of this.#flushing) {
      const before = this.readLength;
      this.#write(key);
      yield key.length + this.readLength - before;
    }
  }

  reindex(key: string): string[] {
    if (this.isUnwritten(key)) this.#write(key);
    const before = this.fieldsRowOf(key);
    const { after, hasNewWords } = this.#update(key, before, false);
    if (before === after && !hasNewWords) return [];
    this.observer.recentIndex?.noteChanged(key);
    const previous = parseFields(before);
    const next = parseFields(after);
    if (previous.unindexed) return [];
    const hasOtherWords = hasNewWords || previous.hasWords !== next.hasWords;
    return [
      ...differingFields(previous.fields, next.fields),
      ...hasOtherWords ? [searchField] : [],
    ];
  }

  /** Indexes a changed row, in the flush that has its text. */
  #write(key: string): void {
    const isFlushing = this.#flushing.has(key);
    this.#update(key, this.fieldsRowOf(key), isFlushing);
    (isFlushing ? this.#flushing : this.#changed).delete(key);
    this.observer.recentIndex?.noteWritten(key);
  }

  #update(
    key: string,
    before: string,
    isFlushing: boolean,
  ): { after: string; hasNewWords: boolean } {
    const index = this.#index;
    const rowKey = rowKeyOf(key);
    if (this.isOutdated && this.rowOf(key) !== undefined) {
      index.skip(rowKey, isFlushing);
      return { after: before, hasNewWords: false };
    }
    const { text: after, words } = this.#entryOf(key);
    const hasNewWords = words !== "" && (before === noFields || words !== index.wordsOf(rowKey));
    if (hasNewWords) index.setWords(rowKey, words, isFlushing);
    index.replace(rowKey, before, after, isFlushing);
    return { after, hasNewWords };
  }

  /** The `fields` row and the `words` row that a row must have. */
  #entryOf(key: string): { readonly text: string; readonly words: string } {
    const { definition, definition: { sortable = [] } } = this.code;
    let value: ListedRow | undefined;
    const loaded = { peek: () => value ??= this.peek(key) };
    const fields = definition.index && presentFields(loaded, definition, key);
    if (fields === undefined) return { text: noFields, words: "" };
    const words = fields instanceof Error ? fields : presentWords(loaded, definition, key);
    if (typeof words === "string" && !(fields instanceof Error)) {
      return { text: formatFields({ sortable, fields, hasWords: words !== "" }), words };
    }
    const why = `row ${JSON.stringify(idOf(key))} of ${this.#name}: ${messageOf(words)}`;
    this.#owners.observer.unindexed?.(ownerOf(key), why);
    const text = fields instanceof Error
      ? this.unindexedRowOf(key)
      : formatFields({ sortable, fields, unindexed: unsearchable });
    return { text, words: "" };
  }
}
