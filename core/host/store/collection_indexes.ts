// The indexes of the collections of rows in one store. Each is an index like that of the entities, with a fingerprint and
// a sweep of its own. A collection that declares none costs nothing here.

import { EntityIndex, type IndexSummary } from "../index/entity_index.ts";
import type { EntityCache } from "./entity_cache.ts";
import type { IndexedData } from "./indexed_data.ts";
import { IndexedRows } from "./indexed_rows.ts";
import { placeOfRow } from "../records/owned_head.ts";

export interface CollectionData extends IndexedData {
  readonly name: string;
  readonly entities: IndexedRows;
}

type Owners = IndexedData & { readonly entities: EntityCache; readonly hasOwned: boolean };

export class CollectionIndexes {
  readonly #owners: Owners;
  readonly #byName = new Map<string, CollectionData>();

  /** @param stored The indexes that the store has. Those that the code does not declare are emptied. */
  constructor(owners: Owners, stored: ReadonlyMap<string, IndexSummary> = new Map()) {
    this.#owners = owners;
    for (const [name, summary] of stored) this.#add(name, summary);
    this.recode();
  }

  get(name: string): CollectionData | undefined {
    const collection = this.#byName.get(name);
    return collection?.index.isUsed ? collection : undefined;
  }

  /** The collections that have an index, or the remains of one. */
  get used(): Map<string, CollectionData> {
    return new Map(this.#byName.entries().filter(([, { index }]) => index.isUsed));
  }

  /** The collections whose index the code declares, and is still being built. */
  get building(): CollectionData[] {
    return this.#byName.values()
      .filter(({ index, entities }) => index.isBuilding && entities.code.definition.index)
      .toArray();
  }

  /** The first collection whose sweep is not complete. */
  get unswept(): CollectionData | undefined {
    if (this.#owners.entities.isOutdated) return undefined;
    return this.#byName.values().find(({ index }) => index.from !== undefined);
  }

  /** How many rows the code cannot index, as far as each index counts them. */
  get unindexedCount(): number {
    return this.#byName.values().reduce((sum, { index }) => sum + index.firstUnindexed.length, 0);
  }

  /** This part of the store's metadata; undefined if it is empty. */
  get summaries(): Map<string, IndexSummary> | undefined {
    const summaries = new Map<string, IndexSummary>();
    for (const [name, { index: { summary } }] of this.#byName) {
      if (summary !== undefined) summaries.set(name, summary);
    }
    return summaries.size === 0 ? undefined : summaries;
  }

  /**
   * Switches all indexes to the agent's current definition, and adds those that it newly declares.
   */
  recode(): void {
    const { entities: { code }, hasOwned } = this.#owners;
    for (const name of code.definition.derived?.rowIndexes?.keys() ?? []) {
      if (!this.#byName.has(name)) this.#add(name, undefined);
    }
    for (const { index, entities } of this.#byName.values()) {
      index.recode(entities.recode().definition, !hasOwned);
    }
  }

  /**
   * The collection that an owned key is a row of; undefined unless that collection has an index.
   */
  rowsOf(key: string): IndexedRows | undefined {
    return this.#byName.size === 0 ? undefined : this.get(placeOfRow(key)?.name ?? "")?.entities;
  }

  beginFlush(): void {
    for (const { entities } of this.#byName.values()) entities.beginFlush();
  }

  *encode(): Generator<number, void> {
    for (const { entities } of this.#byName.values()) yield* entities.encode();
  }

  endFlush(): void {
    for (const { entities } of this.#byName.values()) entities.observer.recentIndex?.noteFlushed();
  }

  #add(name: string, summary: IndexSummary | undefined): void {
    const owners = this.#owners;
    const { store, rows, options } = owners;
    const index = new EntityIndex(store, rows, summary, name);
    this.#byName.set(name, {
      name,
      index,
      entities: new IndexedRows(name, index, rows, owners.entities),
      rows,
      store,
      options,
      reading: (read) => owners.reading(read),
      touch: () => owners.touch(),
    });
  }
}
