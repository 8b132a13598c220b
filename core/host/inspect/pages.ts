// Pages of items in the order of their places. A cursor is a place, so it means the same with any number of shards.

import { digestOf } from "../../data/digest.ts";
import { lengths } from "../../data/lengths.ts";
import { formatCursor } from "../../messages/cursor.ts";
import { type FailedEntity, type Page, pageLimits } from "../../messages/inspection.ts";
import type { Ordering } from "../../messages/list_query.ts";
import { keyAfter, sortable } from "../../store.ts";
import { keyStartIn, type Order } from "./order.ts";
import { Refusal } from "./refusal.ts";
import { joined, type Seek } from "./seeks.ts";

/** A page before it has its cursor. */
export type Found<Item> = {
  readonly items: readonly (readonly [place: string, item: Item])[];
  /** Set if there may be more: the first place that is not covered. */
  readonly rest?: string | undefined;
  /** What looks wrong with the question. It is refused only if all shards agree: one may have a field that others lack. */
  readonly problems?: readonly string[] | undefined;
  /** See unplaced.ts. */
  readonly unplaced?: readonly FailedEntity[];
};

/** The items at the places that all of some sets have. It can be read once. */
export interface Scan<Item> {
  readonly seeks: readonly Seek[];
  readonly order?: Order;
  /** Counts the reads that the scan causes. */
  readonly store?: { readonly reads: number };
  /** Undefined for a place that does not count after all. */
  itemAt(place: string): Item | undefined;
}

export interface ScanLimits {
  readonly from: string;
  readonly limit: number | undefined;
  /** How many places and reads of the store the scan may take together. A long place counts as several. */
  readonly budget?: number;
}

/** The budget of one step, which then takes some milliseconds. */
const stepBudget = 4096;

/** How many characters a place keeps of the beginning of a key. */
export const placeLength = 1000;

/** How many characters a place keeps of the end of a longer key. */
const tailLength = 40;

const byPlace = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a < b ? -1 : Number(a > b);

/**
 * The first items of a scan, as far as its budget goes.
 *
 * The place of a long key is shortened, so that a cursor fits into a URL. That can change the order among keys with the same
 * head, so such keys are always read together.
 */
export function findItems<Item>(
  scan: Scan<Item>,
  { from, limit = pageLimits.usual, budget = stepBudget }: ScanLimits,
): Found<Item> {
  const headOf = (place: string) =>
    place.length <= placeLength
      ? place
      : place.slice(0, keyStartIn(scan.order, place) + placeLength);
  const items: [string, Item][] = [];
  let places = 0;
  let hasLong = false;
  let firstReads: number | undefined, lastHead: string | undefined, rest: string | undefined;
  for (const [place, isInAll] of joined(scan.seeks, headOf(from))) {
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
  return items.length > limit ? cutAfter(items.slice(0, limit)) : { items, rest };
}

function cutAfter<Item>(items: Found<Item>["items"]): Found<Item> {
  return { items, rest: keyAfter(items.at(-1)?.[0] ?? "") };
}

/** A page with the JSON of its items, which is made to measure them. */
export type Merged<Item> = { readonly found: Found<Item>; readonly texts: readonly string[] };

/**
 * One page of what this shard and the earlier ones have found, as far as all of them cover it, and a message can hold it.
 *
 * @param complete Is called only for the items that are within the limit, since it may run a query.
 * @param shorten Is called for an item that may be too large for a message.
 */
export function mergeFound<Own, Item>(
  earlier: Found<Item> | undefined,
  own: Found<Own>,
  { limit = pageLimits.usual }: { readonly limit?: number | undefined },
  complete: (item: Own) => Item,
  shorten?: (item: Item) => Item,
): Merged<Item> {
  const [rest] = [own.rest, earlier?.rest].sort();
  const problems = sharedProblems(own, earlier);
  const completed = new Set<unknown>(earlier?.items);
  const all = earlier === undefined ? own.items : [...own.items, ...earlier.items].sort(byPlace);
  const items: [string, Item][] = [];
  const texts: string[] = [];
  const cut = () => ({ found: { ...cutAfter(items), problems }, texts });
  let length = 0;
  for (const entry of all) {
    const [place, found] = entry;
    if (rest !== undefined && place >= rest) break;
    if (items.length === limit) return cut();
    let item = completed.has(entry) ? found as Item : complete(found as Own);
    let text = JSON.stringify(item);
    if (text.length > lengths.answer && shorten) text = JSON.stringify(item = shorten(item));
    // An escape makes two characters of one in a place.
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
  if (problems?.[0] !== undefined) throw new Refusal(problems[0]);
  return {
    items: items.map(([, item]) => item),
    ...rest !== undefined && { next: formatCursor(rest, orderBy) },
  };
}
