// In-memory stores, for the simulator, for test rigs, and for a box without a disk.

import type { AgentId } from "../../id.ts";
import {
  type BatchSize,
  type RowChange,
  rowsIn,
  rowsOneByOne,
  type ScanBound,
  type Store,
  type StoredRow,
  storeError,
  type Stores,
  type StoreView,
  type Table,
} from "../../store.ts";
import type { StoreIndex } from "../../store_index.ts";
import { indexEntryOf } from "../index/index_entry.ts";
import {
  collectionOfIndexRow,
  fieldsPrefix,
  indexPrefixOf,
  parseFields,
  wordsPrefix,
} from "../index/index_rows.ts";
import { MemoryIndex } from "../index/memory_index.ts";
import { SortedMap } from "../rows/sorted_map.ts";

interface DerivedIndex {
  readonly index: MemoryIndex;
  /** The row keys of the entities whose rows have changed since the index was last read. */
  readonly changed: Set<string>;
}

export class MapStore implements Store {
  readonly name: string;
  readonly #tables = new Map<Table, SortedMap<string>>();
  /** By their collections. */
  readonly #indexes = new Map<string | undefined, DerivedIndex>();

  constructor(name: string) {
    this.name = name;
  }

  get(table: Table, key: string): string | undefined {
    return this.#tables.get(table)?.get(key);
  }

  keys(table: Table, from: string, limit: number, range?: ScanBound): string[] {
    return this.#tables.get(table)?.keys(from, limit, range) ?? [];
  }

  rows(table: Table, from: string, most: BatchSize): StoredRow[] {
    return rowsOneByOne(this, table, from, most);
  }

  commit(changes: Iterable<RowChange>): void {
    for (const [table, key, value] of changes) {
      const rows = this.#tables.getOrInsertComputed(table, () => new SortedMap());
      if (value === null) rows.delete(key);
      else rows.set(key, value);
      if (table === "indexed") this.#noteChanged(key);
    }
  }

  #noteChanged(key: string): void {
    const collection = collectionOfIndexRow(key);
    const prefix = indexPrefixOf(collection);
    if (!key.startsWith(prefix + fieldsPrefix) && !key.startsWith(prefix + wordsPrefix)) return;
    const { index, changed } = this.#indexOf(collection);
    const rowKey = key.slice(key.indexOf(" ") + 1);
    const isGone = this.get("indexed", prefix + fieldsPrefix + rowKey) === undefined;
    if (isGone && index.get(rowKey) === undefined) changed.delete(rowKey);
    else changed.add(rowKey);
  }

  readIndex<T>(read: (index: StoreIndex) => T, collection?: string): T {
    const prefix = indexPrefixOf(collection);
    const { index, changed } = this.#indexOf(collection);
    for (const rowKey of changed) {
      const fields = this.get("indexed", prefix + fieldsPrefix + rowKey);
      const words = this.get("indexed", prefix + wordsPrefix + rowKey);
      index.set(rowKey, fields ? indexEntryOf(parseFields(fields), words) : undefined);
    }
    changed.clear();
    return read(index);
  }

  #indexOf(collection: string | undefined): DerivedIndex {
    return this.#indexes
      .getOrInsertComputed(collection, () => ({ index: new MemoryIndex(), changed: new Set() }));
  }
}

/**
 * The in-memory stores of one box, by name.
 *
 * @internal
 */
export class MapStores implements Stores {
  readonly #stores = new Map<string, Store>();
  readonly #newStore: (name: string) => Store;
  #count = 0;

  constructor(newStore = (name: string): Store => new MapStore(name)) {
    this.#newStore = newStore;
  }

  /** All stores, oldest first. */
  get all(): Store[] {
    return [...this.#stores.values()];
  }

  create(agent: AgentId): Store {
    const store = this.#newStore(`${agent} ${++this.#count}`);
    this.#stores.set(store.name, store);
    return store;
  }

  open(name: string): Store {
    const store = this.#stores.get(name);
    if (store === undefined) throw storeError(name, "it is missing");
    return store;
  }

  view(name: string): StoreView {
    const copy = new MapStore(name);
    copy.commit(rowsIn(this.open(name)));
    return Object.assign(copy, { close() {} });
  }

  /** Copies all stores. Returns a function that replaces the stores by those copies. */
  backUp(): () => void {
    const copies = this.all.map((store) => [store.name, [...rowsIn(store)]] as const);
    return () => {
      this.#stores.clear();
      for (const [name, rows] of copies) {
        this.#stores.getOrInsertComputed(name, this.#newStore).commit(rows);
      }
    };
  }

  /** Deletes every store that is not in `names`. */
  keepOnly(names: ReadonlySet<string>): void {
    for (const name of this.#stores.keys()) if (!names.has(name)) this.#stores.delete(name);
  }
}
