// The rows of an entity while an array in its state is being migrated to rows. Items that are still
// in the array appear as rows. So handlers and queries need not wait for the migration, and no step
// has to store a long array at once.

import { itemsKeyOf } from "../../contract/owned_keys.ts";
import type { MigratedArray, RowId } from "../../contract/rows.ts";
import { sortKeyOf, valueOfSortKey } from "../../data/sort_key.ts";
import type { BatchSize, ScanEntry } from "../../store.ts";
import type { Interval } from "../../store_index.ts";
import { ArrayItems, type IdRange } from "../records/array_items.ts";
import type { EntityRows } from "./entity_rows.ts";
import type { OwnedTable } from "./owned_table.ts";
import { arrayUpdate } from "../../schema/updates/array_updates.ts";

/** The part of `EntityRows` that handlers use. */
export type HandlerRows = Pick<
  EntityRows,
  | ("touched" | "growth" | "hasDead" | "count" | "lastId" | "get" | "entries")
  | ("put" | "delete" | "deleteRange" | "deleteAll" | "finish")
>;

export interface ArrayRowsOptions {
  readonly stored: EntityRows;
  readonly table: OwnedTable;
  readonly state: unknown;
  /** The arrays that the state still has. */
  readonly arrays: readonly MigratedArray[];
  /** Updates the entity's state. */
  readonly update: (fields: object) => void;
}

export class ArrayRows implements HandlerRows {
  readonly #options: ArrayRowsOptions;
  readonly #stored: EntityRows;
  /** The items that are still in arrays, by collection. */
  readonly #items = new Map<string, ArrayItems>();
  readonly #changed = new Set<ArrayItems>();
  #deletedCount = 0;

  constructor(options: ArrayRowsOptions) {
    const { stored, table, state, arrays } = this.#options = options;
    this.#stored = stored;
    for (const array of arrays) {
      const text = table.get(itemsKeyOf(array.collection));
      this.#items.set(array.collection, new ArrayItems(array, state, text));
    }
  }

  get touched(): EntityRows["touched"] {
    return this.#stored.touched;
  }

  get growth(): number {
    return this.#stored.growth - this.#deletedCount;
  }

  get hasDead(): boolean {
    return this.#stored.hasDead;
  }

  count(name: string): number {
    return this.#stored.count(name) + (this.#items.get(name)?.count ?? 0);
  }

  lastId(name: string): number {
    return Math.max(this.#stored.lastId(name), this.#items.get(name)?.lastId ?? 0);
  }

  get(name: string, position: string): string | undefined {
    const items = this.#items.get(name);
    const id = valueOfSortKey(position);
    return items?.has(id) ? items.rowOf(id) : this.#stored.get(name, position);
  }

  entries(name: string, range: Interval, limit: number, isDescending: boolean): ScanEntry[] {
    const entries = this.#stored.entries(name, range, limit, isDescending);
    const items = this.#items.get(name);
    for (const id of items?.ids(idsIn(range, items), isDescending).take(limit) ?? []) {
      entries.push([sortKeyOf(id)]);
    }
    return entries.sort(([a], [b]) => (a < b) === isDescending ? 1 : -1).slice(0, limit);
  }

  put(name: string, id: RowId, text: string, before: string | undefined): void {
    const isItem = this.#items.get(name)?.has(id) ?? false;
    this.#stored.put(name, id, text, isItem ? undefined : before);
    if (isItem) this.#remove(name, [Number(id), Number(id) + 1]);
  }

  delete(name: string, position: string): boolean {
    const id = valueOfSortKey(position);
    if (!this.#items.get(name)?.has(id)) return this.#stored.delete(name, position);
    this.#deletedCount += this.#remove(name, [Number(id), Number(id) + 1]);
    return true;
  }

  deleteRange(name: string, range: Interval): number {
    const items = this.#items.get(name);
    const count = items === undefined ? 0 : this.#remove(name, idsIn(range, items));
    this.#deletedCount += count;
    return count + this.#stored.deleteRange(name, range);
  }

  /**
   * Deletes all rows. The arrays need no update, since they are deleted with the entity's state.
   */
  deleteAll(): void {
    for (const items of this.#items.values()) this.#forget(items);
    this.#stored.deleteAll();
  }

  /**
   * Stores the next batch of items as rows, and clears each array that has none left. Returns how
   * many items it has migrated.
   *
   * @param rowOf Encodes an item as the text of its row.
   */
  migrate(batch: BatchSize, rowOf: (items: ArrayItems, id: number) => string): number {
    const stored = this.#stored;
    let count = 0;
    for (const [name, items] of this.#items) {
      let below = 1;
      for (const id of items.ids()) {
        if (count >= batch.rows || stored.growth >= batch.length) break;
        // An item has a row already only if the list of ids was lost to damage.
        const hasRow = stored.get(name, sortKeyOf(id)) !== undefined;
        if (!hasRow) stored.put(name, id, rowOf(items, id), undefined);
        below = id + 1;
        count++;
      }
      this.#remove(name, [1, below]);
      if (items.count > 0) continue;
      stored.raiseLastId(name, items.lastId);
      this.#forget(items);
      this.#options.update(arrayUpdate(items.array.field));
    }
    return count;
  }

  finish(): void {
    const { table, update } = this.#options;
    for (const { array: { collection }, text } of this.#changed) {
      const key = itemsKeyOf(collection);
      // Store the array as `upgrade` has made it. Its items then keep their ids, even if a later
      // deploy edits that step of `upgrade`.
      if (table.get(key) === undefined) update(arrayUpdate());
      table.set(key, text);
    }
    this.#changed.clear();
    this.#stored.finish();
  }

  #remove(name: string, ids: IdRange): number {
    const items = this.#items.get(name);
    const count = items?.remove(ids) ?? 0;
    if (items !== undefined && count > 0) this.#changed.add(items);
    return count;
  }

  #forget(items: ArrayItems): void {
    const { table } = this.#options;
    const { collection } = items.array;
    this.#items.delete(collection);
    this.#changed.delete(items);
    this.touched.forgetTexts(collection);
    if (table.get(itemsKeyOf(collection)) !== undefined) table.set(itemsKeyOf(collection), null);
  }
}

/** The range of an array's item ids whose sort keys are within an interval. */
function idsIn([low, high]: Interval, { all }: ArrayItems): IdRange {
  const firstFrom = (position: string): number => {
    let [first, end] = all;
    while (first < end) {
      const middle = Math.floor((first + end) / 2);
      if (sortKeyOf(middle) < position) first = middle + 1;
      else end = middle;
    }
    return first;
  };
  return [firstFrom(low), firstFrom(high)];
}
