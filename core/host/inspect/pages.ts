// Pages of items in the order of rows. A cursor is a place in that order, so it means the same with any number of shards.

import { jsonLength, lengths } from "../../data/lengths.ts";
import { type Page, pageLimits, type Paging } from "../../messages/inspection.ts";
import { formatCursor, parseCursor } from "../../messages/cursor.ts";
import { keyAfter } from "../../store.ts";
import type { KeySource } from "../store/rows.ts";
import { Refusal } from "./refusal.ts";

/** A page before it has its cursor. */
export type Found<Item> = {
  readonly items: readonly (readonly [order: string, item: Item])[];
  /** Set if there may be more: the first place that is not covered. */
  readonly rest?: string | undefined;
  /** What looks wrong with the question. It is refused only if all shards agree: one may have a field that others lack. */
  readonly problems?: readonly string[] | undefined;
};

/** How many keys one step reads of each source at most. */
const keysMax = 4096;

export const startOf = ({ after }: Paging): string => parseCursor(after) ?? "";

/** A source of keys that are in memory. */
export function sourceOf(keys: Iterable<string>): KeySource {
  const sorted = [...new Set(keys)].sort();
  return (from, limit) => sorted.filter((key) => key >= from).slice(0, limit);
}

/**
 * The items of the first keys that all sources have. A source with few keys lets the others skip ahead (a zigzag join).
 *
 * @param itemOf Undefined for a key that does not count after all.
 */
export function findItems<Item>(
  sources: readonly KeySource[],
  { from, limit = pageLimits.usual }: { from: string; readonly limit: number | undefined },
  itemOf: (key: string) => Item | undefined,
): Found<Item> {
  const items: [string, Item][] = [];
  // One more than fits says whether there is another page.
  const size = Math.max(limit + 1, 16);
  for (let read = 0; read < keysMax; read += size) {
    const pages = sources.map((source) => source(from, size));
    if (pages.some((page) => page.length === 0)) return { items };
    const sets = pages.slice(1).map((page) => new Set(page));
    for (const key of pages[0] ?? []) {
      const item = sets.every((keys) => keys.has(key)) ? itemOf(key) : undefined;
      if (item === undefined) continue;
      if (items.length === limit) return { items, rest: keyAfter(items[limit - 1]?.[0] ?? "") };
      items.push([key, item]);
    }
    const [end] = pages.flatMap((page) => page[size - 1] ?? []).sort();
    if (end === undefined) return { items };
    from = pages.map((page) => page.find((key) => key > end) ?? keyAfter(end)).sort().at(-1) ?? end;
  }
  return { items, rest: from };
}

/** One page of what several shards have found, as far as all of them cover it, and a message can hold it. */
export function mergeFound<Item>(
  parts: readonly Found<Item>[],
  limit: number = pageLimits.usual,
): Found<Item> {
  const [rest] = parts.flatMap(({ rest }) => rest ?? []).sort();
  const items = parts.flatMap(({ items }) => items).filter(([order]) =>
    rest === undefined || order < rest
  )
    .sort(([a], [b]) => a < b ? -1 : Number(a > b));
  let length = 0;
  const end = items.findIndex((item, at) =>
    (length += jsonLength(item)) > lengths.part && at > 0 || at === limit
  );
  const problems = parts[0]?.problems?.filter((each) =>
    parts.every(({ problems }) => problems?.includes(each))
  );
  return end < 0
    ? { items, rest, problems }
    : { items: items.slice(0, end), rest: keyAfter(items[end - 1]?.[0] ?? ""), problems };
}

export function pageOf<Item>({ items, rest, problems }: Found<Item>): Page<Item> {
  if (problems?.[0] !== undefined) throw new Refusal(problems[0]);
  return {
    items: items.map(([, item]) => item),
    ...rest !== undefined && { next: formatCursor(rest) },
  };
}
