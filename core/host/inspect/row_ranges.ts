// Lists and counts rows without an index. A store has them by their entity and then by id, so a question that only names
// entities and ids reads ranges of keys. It waits for no index, and jumps over deleted rows.

import { headKeyOf, ownedPrefix, ownerOf } from "../../contract/owned_keys.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import type { Inspections } from "../../messages/inspection.ts";
import { boundOf, isLostRow, isStoreError, keyAfter, rowKeyOf, textOfRowKey } from "../../store.ts";
import {
  endOf,
  type IndexTotals,
  type Interval,
  intervalsOf,
  placeOf,
  type SortOrder,
  splitPlace,
} from "../../store_index.ts";
import { allPositions, type EntityRows } from "../collections/entity_rows.ts";
import { addTo } from "../index/memory_index.ts";
import { dataOf, type Step } from "../step.ts";
import { filterOf, orderOf } from "./conditions.ts";
import { ListedCollection } from "./listed_collection.ts";
import type { ItemStream } from "./pages.ts";
import type { StepTotals } from "./totals.ts";
import { messageOf } from "../../error.ts";

/**
 * A row's key, with its text if the same read has returned it. For an entity whose head is lost:
 * the head's key and the error.
 */
export type RangeItem = readonly [rowKey: string, text?: string | Error | undefined];

/** How many entities one step visits, and how many rows it counts one by one. */
const stepMax = { owners: 256, rows: 4096 };

/** The most rows of one read. */
const batchMax = 256;

type Question = Inspections["ovid.list"] & Inspections["ovid.count"];

export class RowRanges {
  readonly order: SortOrder;
  readonly #step: Step;
  readonly #collection: ListedCollection;
  /** The wanted ids, ascending; undefined for all. */
  readonly #ids: readonly Interval[] | undefined;

  private constructor(
    step: Step,
    collection: ListedCollection,
    order: SortOrder,
    ids: readonly Interval[] | undefined,
  ) {
    this.#step = step;
    this.#collection = collection;
    this.order = order;
    this.#ids = ids;
  }

  /**
   * The key ranges that answer a question; undefined if it needs the index. The choice depends on
   * no data, so all shards and steps agree.
   */
  static of(step: Step, collection: ListedCollection, question: Question): RowRanges | undefined {
    const { search, by = "key", sum } = question;
    const { owners, hasIndex } = collection;
    const { conditions } = filterOf({ where: question.where, asText: question.asText });
    const ids = conditions.find(({ field }) => field === "id");
    const order = orderOf(question.orderBy);
    const isOrdered = order.length === 0 ||
      (order.length === 1 && order[0]?.field === "id" && (owners?.length ?? 2) <= 1);
    const isRange = owners === undefined
      ? conditions.length === 0 && !hasIndex
      : conditions.length === (ids === undefined ? 1 : 2);
    if (!isRange || !isOrdered || by !== "key" || (search ?? sum) !== undefined) return undefined;
    return new RowRanges(step, collection, order, ids && intervalsOf(ids));
  }

  /** The rows from a place on. `limit` is about how many are wanted. */
  *items(from: string, limit: number): ItemStream<RangeItem> {
    const isDescending = this.order[0]?.isDescending ?? false;
    const { name } = this.#collection;
    let visited = 0;
    for (const owner of this.#ownersFrom(from)) {
      const head = headKeyOf(owner);
      if (visited++ === stepMax.owners) return rowKeyOf(head);
      const rows = this.#rowsOrLoss(owner);
      if (rows instanceof Error) {
        if (rowKeyOf(head) >= from) limit = yield [rowKeyOf(head), [rowKeyOf(head), rows]];
        continue;
      }
      const start = head + rows.startOf(name);
      for (let [low, high] of this.#rangesFrom(rowKeyOf(start), from)) {
        for (let size = 0, found = 0; found === size;) {
          // One more row tells whether there is another page.
          size = Math.min(Math.max(limit, 0) + 2, batchMax);
          const entries = rows.entries(name, [low, high], size, isDescending);
          found = entries.length;
          for (const [position, text] of entries) {
            const rowKey = rowKeyOf(start + position);
            const place = placeOf(this.order, this.order.length === 0 ? [] : [position], rowKey);
            if (place >= from) limit = yield [place, [rowKey, text]];
            if (isDescending) high = position;
            else low = endOf(position);
          }
        }
      }
    }
  }

  /** Counts the rows from a place on, as far as one step goes, and with `byOwner` also those of each entity. */
  totals(from: string, byOwner: boolean): StepTotals {
    const { name } = this.#collection;
    const totals: IndexTotals = { count: 0, sum: 0n, counts: new Map() };
    const add = (owner: string, count: number): void => {
      totals.count += count;
      if (byOwner) addTo(totals.counts, sortKeyOf(owner), count);
    };
    let visited = 0;
    for (const owner of this.#ownersFrom(from)) {
      const head = headKeyOf(owner);
      if (visited++ === stepMax.owners) return { ...totals, rest: rowKeyOf(head) };
      const rows = this.#collection.rowsOf(owner);
      const start = head + rows.startOf(name);
      if (this.#ids === undefined) add(owner, rows.count(name));
      for (const range of this.#ids === undefined ? [] : this.#rangesFrom(rowKeyOf(start), from)) {
        const positions = rows.positions(name, range, stepMax.rows - totals.count);
        add(owner, positions.length);
        if (totals.count < stepMax.rows) continue;
        return { ...totals, rest: keyAfter(rowKeyOf(start + positions.at(-1))) };
      }
    }
    return totals;
  }

  /**
   * An entity's rows. In a list by key, a lost head is returned as an error, so that the other
   * entities are still listed.
   */
  #rowsOrLoss(owner: string): EntityRows | Error {
    try {
      return this.#collection.rowsOf(owner);
    } catch (error) {
      if (this.order.length > 0 || (isStoreError(error) && !isLostRow(error))) throw error;
      return new Error(messageOf(error));
    }
  }

  /** The wanted entities that may have a row at a place or after it. */
  *#ownersFrom(from: string): Generator<string, void> {
    const { owners } = this.#collection;
    const endOfOwner = (owner: string): string => endOf(rowKeyOf(headKeyOf(owner)));
    if (owners !== undefined) {
      return yield* owners.filter((owner) => this.order.length > 0 || from < endOfOwner(owner));
    }
    const { rows } = dataOf(this.#step);
    const first = rowKeyOf(headKeyOf(""));
    for (let next = from > first ? from : first;;) {
      const [key] = rows.keys("entity", next, 1, boundOf(rowKeyOf(ownedPrefix)));
      if (key === undefined) return;
      const owner = ownerOf(textOfRowKey(key));
      yield owner;
      next = endOfOwner(owner);
    }
  }

  /**
   * The ranges of one entity's ids that are left at a place, in the order of the list.
   *
   * @param start What the keys of its rows begin with.
   */
  #rangesFrom(start: string, from: string): Interval[] {
    const { sortKeys: [id], rowKey } = splitPlace(this.order, from);
    let [low, high] = allPositions;
    if (this.order[0]?.isDescending) high = id === undefined ? high : endOf(id);
    else if (this.order.length > 0) low = id ?? low;
    else if (rowKey.startsWith(start)) low = textOfRowKey(rowKey.slice(start.length));
    else if (rowKey > start) return [];
    const ranges = (this.#ids ?? [allPositions])
      .map((ids): Interval => [ids[0] > low ? ids[0] : low, ids[1] < high ? ids[1] : high])
      .filter(([low, high]) => low < high);
    return this.order[0]?.isDescending ? ranges.reverse() : ranges;
  }
}

/** What a list or a count reads: the rows of `collection`, or else the entities. */
export interface ListSubject {
  readonly collection?: ListedCollection;
  /** Set if the collection's rows can be read without an index. */
  readonly ranges?: RowRanges | undefined;
}

/** @throws {Refusal} if the agent lacks the collection. */
export function listedOf(step: Step, question: Question): ListSubject {
  if (question.rows === undefined) return {};
  const collection = new ListedCollection(step, question.rows, question);
  return { collection, ranges: RowRanges.of(step, collection, question) };
}
