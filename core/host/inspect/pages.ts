// Pagination. Items are ordered by their "places": strings that sort in list order
// (../../store_index.ts). A cursor is a place, so it means the same with any number of shards.

import { digestOf } from "../../data/digest.ts";
import { lengths, roughLength } from "../../data/lengths.ts";
import { formatCursor } from "../../messages/cursor.ts";
import { type FailedEntity, type Page, pageLimits } from "../../messages/inspection.ts";
import type { Ordering } from "../../messages/list_query.ts";
import { keyAfter, sortable } from "../../store.ts";
import { keyStartIn, type SortOrder } from "../../store_index.ts";
import { InspectionRefusal } from "./refusal.ts";
import { intersect, type Seek } from "./seeks.ts";

type Placed<Item> = readonly [place: string, item: Item];

/** A page in the making: its items with their places (sort positions), and no cursor yet. */
export type Found<Item> = {
  readonly items: readonly Placed<Item>[];
  /** The sort position at which the next page begins. Set if there may be more items. */
  readonly rest?: string | undefined;
  /**
   * Suspected mistakes in the query, such as an unknown field. The query is refused only if all
   * shards agree, since one shard may have a field that the others lack.
   */
  readonly problems?: readonly string[] | undefined;
  /** The entities that may belong in the list, but whose fields are unknown; see unplaced.ts. */
  readonly unplaced?: readonly FailedEntity[];
  /**
   * Only in a first page of rows: the change position of each entity, from which a subscription can
   * resume.
   */
  readonly positions?: readonly (readonly [key: string, position: string])[] | undefined;
};

/**
 * Items that are found one at a time, in order. The argument of `next` is about how many more are
 * wanted. If it gives up before the end of its list, it returns the place of the rest.
 */
export type ItemStream<Item> = Generator<Placed<Item>, string | undefined, number>;

/** A single-use scan over the intersection of `seeks`, which are sorted sets of list positions. */
export interface Scan<Item> {
  readonly seeks: readonly Seek[];
  readonly order?: SortOrder;
  /** Counts the reads that the scan causes. */
  readonly store?: { readonly reads: number };
  /** Set if a seek may give up early. `stoppedAt` is then the first place that it has not read. */
  readonly end?: { readonly stoppedAt: string | undefined };
  /**
   * Tells the scan about how many more places will be read, so that its seeks need not read far
   * ahead.
   */
  readonly expect?: (count: number) => void;
  /** The item at a position; undefined if it does not match after all, as for a stale index row. */
  itemAt(place: string): Item | undefined;
}

export interface ScanLimits {
  readonly from: string;
  readonly limit: number | undefined;
  /** The limit on positions visited plus store reads. A very long position counts as several. */
  readonly budget?: number;
}

/** The budget of one step, which then takes some milliseconds. */
const stepBudget = 4096;

/** How many leading characters of an entity's key are kept in a place (sort position) or cursor. */
export const placeLength = 1000;

/** How many trailing characters are also kept of a key that exceeds {@linkcode placeLength}. */
const tailLength = 40;

const byPlace = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a < b ? -1 : Number(a > b);

/** The first items of a scan, as far as its budget goes. */
export function findItems<Item>(scan: Scan<Item>, limits: ScanLimits): Found<Item> {
  const { limit = pageLimits.usual } = limits;
  const stream = streamItems(scan, limits);
  const items: Placed<Item>[] = [];
  for (;;) {
    const { done, value } = stream.next(limit - items.length);
    if (done) return { items, rest: value };
    if (items.length === limit) return cutAfter(items);
    items.push(value);
  }
}

/**
 * The items of a scan, as far as its budget goes.
 *
 * The place (sort position) of a long key is shortened, so that a cursor fits into a URL. That can
 * change the order among keys with the same prefix, so such keys are always read together.
 */
export function* streamItems<Item>(
  scan: Scan<Item>,
  { from, budget = stepBudget }: Omit<ScanLimits, "limit">,
): ItemStream<Item> {
  const headOf = (place: string) => headOfPlace(scan.order ?? [], place);
  const readsNow = () => scan.store?.reads ?? 0;
  /** The items with a shortened place that begins with `lastHead`. */
  const long: Placed<Item>[] = [];
  let spent = 0;
  let lastReads: number | undefined, lastHead: string | undefined;
  for (const [place, isInAll] of intersect(scan.seeks, headOf(from))) {
    const head = headOf(place);
    const reads = readsNow();
    spent += reads - (lastReads ?? reads);
    if (head !== lastHead) {
      if (long.length > 0) yield* long.splice(0).sort(byPlace);
      if (spent >= budget) return head;
    }
    lastHead = head;
    const short = head === place
      ? place
      : `${head}${sortable(place.length)}${place.slice(-tailLength)}${digestOf(place)}`;
    const readsBefore = readsNow();
    const item = isInAll && short >= from ? scan.itemAt(place) : undefined;
    spent += 1 + Math.floor(place.length / placeLength) + readsNow() - readsBefore;
    if (item !== undefined && short !== place) long.push([short, item]);
    else if (item !== undefined) {
      const wanted = yield [short, item];
      // One extra item tells whether there is another page.
      scan.expect?.(wanted + 1);
    }
    // The budget does not cover what the caller has read for its items.
    lastReads = readsNow();
  }
  yield* long.sort(byPlace);
  return scan.end?.stoppedAt;
}

export function* streamOf<Item>({ items, rest }: Found<Item>): ItemStream<Item> {
  for (const entry of items) yield entry;
  return rest;
}

/** A place with at most {@linkcode placeLength} characters of its key. */
export function headOfPlace(order: SortOrder, place: string): string {
  if (place.length <= placeLength) return place;
  return place.slice(0, keyStartIn(order, place) + placeLength);
}

function cutAfter<Item>(items: Found<Item>["items"]): Found<Item> {
  return { items, rest: keyAfter(items.at(-1)?.[0] ?? "") };
}

export interface MergeOptions<Own, Item> {
  readonly limit: number | undefined;
  /** The rough length of all items and places; default: a part of a message. One item may exceed it. */
  readonly lengthMax?: number;
  /** Builds a full item. It may run a query, so it is called only if the item will probably fit. */
  complete(item: Own): Item;
  /** Replaces the item that `complete` has just built, if it may be too large for a message. */
  shorten?(item: Item): Item;
}

export interface Merged<Item> {
  readonly found: Found<Item>;
  /** Whether this shard has any item, on the page or behind it. */
  readonly hasOwn: boolean;
  /** Whether this shard's scan has given up, so that `rest` need not be the place of a match. */
  readonly isOutOfBudget: boolean;
}

/** How many more items a page looks for than it has room for, since later ones may be shorter. */
const spareFactor = 1.25;

/**
 * Merges this shard's items with the earlier shards' into one page. The page ends at its limit, at
 * its length, or at the lowest position where any shard's scan has stopped. Only one of this shard's
 * items is taken beyond that.
 */
export function mergeFound<Own, Item>(
  earlier: Found<Item> = { items: [] },
  own: ItemStream<Own>,
  options: MergeOptions<Own, Item>,
): Merged<Item> {
  const { limit = pageLimits.usual, lengthMax = lengths.part, complete, shorten } = options;
  const items: Placed<Item>[] = [];
  let next = own.next(limit);
  const hasOwn = !next.done;
  const merged = (found: Found<Item>): Merged<Item> => (
    { found, hasOwn, isOutOfBudget: next.done === true && next.value !== undefined }
  );
  /** How many more items of the mean length the page has room for. */
  let room = limit;
  for (let length = 0, at = 0;;) {
    const rest = next.done ? lowerOf(next.value, earlier.rest) : earlier.rest;
    const other = earlier.items[at];
    const mine = next.done || (other && other[0] < next.value[0]) ? undefined : next.value;
    const entry = mine ?? other;
    if (entry === undefined || (rest !== undefined && entry[0] >= rest)) {
      return merged({ items, rest });
    }
    if (items.length === limit || room < 1) return merged(cutAfter(items));
    let item = mine ? complete(mine[1]) : entry[1] as Item;
    let itemLength = roughLength(item);
    if (mine && shorten && itemLength > lengths.answer) {
      itemLength = roughLength(item = shorten(item));
    }
    // The place counts twice, since JSON escaping may double its length.
    length += itemLength + 2 * entry[0].length + 6;
    if (length > lengthMax && items.length > 0) return merged(cutAfter(items));
    items.push([entry[0], item]);
    room = items.length * (lengthMax - length) / length;
    if (mine === undefined) at++;
    else next = own.next(Math.min(limit - items.length, Math.ceil(spareFactor * room)));
  }
}

const lowerOf = (a: string | undefined, b: string | undefined): string | undefined =>
  a === undefined || (b !== undefined && b < a) ? b : a;

type Problems = Pick<Found<never>, "problems">;

export function sharedProblems(own: Problems, earlier: Problems | undefined): string[] | undefined {
  return own.problems?.filter((each) => earlier === undefined || earlier.problems?.includes(each));
}

export function pageOf<Item>(
  { items, rest, problems }: Found<Item>,
  orderBy?: Ordering,
): Page<Item> {
  if (problems?.[0] !== undefined) throw new InspectionRefusal(problems[0]);
  return {
    items: items.map(([, item]) => item),
    ...rest !== undefined && { next: formatCursor(rest, orderBy) },
  };
}
