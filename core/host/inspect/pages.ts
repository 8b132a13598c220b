// Pagination. Items are ordered by their "places": strings that sort in list order
// (../../store_index.ts). A cursor is a place, so it means the same with any number of shards.

import { digestOf } from "../../data/digest.ts";
import { lengths } from "../../data/lengths.ts";
import { formatCursor } from "../../messages/cursor.ts";
import { type FailedEntity, type Page, pageLimits } from "../../messages/inspection.ts";
import type { Ordering } from "../../messages/list_query.ts";
import { keyAfter, sortable } from "../../store.ts";
import { keyStartIn, type SortOrder } from "../../store_index.ts";
import { InspectionRefusal } from "./refusal.ts";
import { intersect, type Seek } from "./seeks.ts";

/** A page in the making: its items with their places (sort positions), and no cursor yet. */
export type Found<Item> = {
  readonly items: readonly (readonly [place: string, item: Item])[];
  /** The sort position at which the next page begins. Set if there may be more items. */
  readonly rest?: string | undefined;
  /**
   * Suspected mistakes in the query, such as an unknown field. The query is refused only if all
   * shards agree, since one shard may have a field that the others lack.
   */
  readonly problems?: readonly string[] | undefined;
  /** The entities that may belong in the list, but whose fields are unknown; see unplaced.ts. */
  readonly unplaced?: readonly FailedEntity[];
};

/** A single-use scan over the intersection of `seeks`, which are sorted sets of list positions. */
export interface Scan<Item> {
  readonly seeks: readonly Seek[];
  readonly order?: SortOrder;
  /** Counts the reads that the scan causes. */
  readonly store?: { readonly reads: number };
  /** Set if a seek may give up before its end. It then tells the place from which it has read nothing. */
  readonly end?: { readonly stoppedAt: string | undefined };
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

/**
 * The first items of a scan, as far as its budget goes.
 *
 * The place (sort position) of a long key is shortened, so that a cursor fits into a URL. That can
 * change the order among keys with the same prefix, so such keys are always read together.
 */
export function findItems<Item>(
  scan: Scan<Item>,
  { from, limit = pageLimits.usual, budget = stepBudget }: ScanLimits,
): Found<Item> {
  const headOf = (place: string) => headOfPlace(scan.order ?? [], place);
  const items: [place: string, item: Item][] = [];
  let places = 0;
  let hasLong = false;
  let firstReads: number | undefined, lastHead: string | undefined, rest: string | undefined;
  for (const [place, isInAll] of intersect(scan.seeks, headOf(from))) {
    const head = headOf(place);
    const reads = scan.store?.reads ?? 0;
    firstReads ??= reads;
    if (head !== lastHead && (items.length > limit || places + reads - firstReads >= budget)) {
      rest = head;
      break;
    }
    lastHead = head;
    places += 1 + Math.floor(place.length / placeLength);
    const short = head === place
      ? place
      : `${head}${sortable(place.length)}${place.slice(-tailLength)}${digestOf(place)}`;
    hasLong ||= short !== place;
    const item = isInAll && short >= from ? scan.itemAt(place) : undefined;
    if (item !== undefined && items.push([short, item]) > limit && short === place) break;
  }
  if (hasLong) items.sort(byPlace);
  if (items.length > limit) return cutAfter(items.slice(0, limit));
  return { items, rest: rest ?? scan.end?.stoppedAt };
}

/** A place with at most {@linkcode placeLength} characters of its key. */
export function headOfPlace(order: SortOrder, place: string): string {
  if (place.length <= placeLength) return place;
  return place.slice(0, keyStartIn(order, place) + placeLength);
}

/** Whether a scan has run out of its budget, so that `rest` need not be the place of a match. */
export function isOutOfBudget({ items, rest }: Found<unknown>): boolean {
  return rest !== undefined && rest !== keyAfter(items.at(-1)?.[0] ?? "");
}

function cutAfter<Item>(items: Found<Item>["items"]): Found<Item> {
  return { items, rest: keyAfter(items.at(-1)?.[0] ?? "") };
}

/**
 * A page together with each item's JSON, which was needed to measure the page and can be reused.
 */
export type Merged<Item> = { readonly found: Found<Item>; readonly texts: readonly string[] };

/** How a page makes its items. */
interface ItemMaker<Own, Item> {
  /** Builds a full item. It may run a query, so it is called only within the page's limit. */
  complete(item: Own): Item;
  /** Replaces an item that may be too large for a message. */
  shorten?(item: Item): Item;
  /** The JSON of an item that has it already. */
  textOf?(item: Item): string;
}

/**
 * Merges this shard's items with the earlier shards' into one page. The page ends at `limit`, at
 * the size limit of a message, or at the lowest position where any shard's scan has stopped.
 */
export function mergeFound<Own, Item>(
  earlier: Found<Item> | undefined,
  own: Found<Own>,
  { limit = pageLimits.usual }: { readonly limit?: number | undefined },
  { complete, shorten, textOf = JSON.stringify }: ItemMaker<Own, Item>,
): Merged<Item> {
  const [rest] = [own.rest, earlier?.rest].sort();
  const problems = sharedProblems(own, earlier);
  const completed = new Set<unknown>(earlier?.items);
  const all = earlier === undefined ? own.items : [...own.items, ...earlier.items].sort(byPlace);
  const items: [place: string, item: Item][] = [];
  const texts: string[] = [];
  const cut = () => ({ found: { ...cutAfter(items), problems }, texts });
  let length = 0;
  for (const entry of all) {
    const [place, found] = entry;
    if (rest !== undefined && place >= rest) break;
    if (items.length === limit) return cut();
    let item = completed.has(entry) ? found as Item : complete(found as Own);
    let text = textOf(item);
    if (text.length > lengths.answer && shorten) text = textOf(item = shorten(item));
    // `place` counts twice, since JSON escaping may double its length.
    length += text.length + 2 * place.length + 6;
    if (length > lengths.part && items.length > 0) return cut();
    items.push([place, item]);
    texts.push(text);
  }
  return { found: { items, rest, problems }, texts };
}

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
