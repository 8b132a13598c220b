// Sorted keys, stored in blocks: lookup is a binary search, and an insertion moves at most one block. Texts are
// compared by their UTF-16 code units, as `<` does on every machine.

import { countBefore } from "../../../core/data/binary_search.ts";
import type { KeyRange } from "./operation.ts";

/** Blocks of keys, none empty, sorted within and among each other. */
export type SortedKeys = string[][];

type OrderView = readonly (readonly string[])[];

/** A place in an order: before the key `index` of a block. */
interface Place {
  readonly block: number;
  readonly index: number;
}

/** The most keys in a block; a larger one is split. */
export const blockMax = 512;

/** The place of the first key for which `isBefore` does not hold. */
function seek(order: OrderView, isBefore: (key: string) => boolean): Place {
  // Blocks whose last key is before the place are before it altogether.
  const block = countBefore(order.length, (index) => isBefore(order[index]?.at(-1) ?? ""));
  const keys = order[block] ?? [];
  return { block, index: countBefore(keys.length, (index) => isBefore(keys[index] ?? "")) };
}

export function insertKey(order: SortedKeys, key: string): void {
  const found = seek(order, (other) => other < key);
  // A key after all others goes to the end of the last block.
  const block = Math.max(0, Math.min(found.block, order.length - 1));
  const keys = order[block];
  if (keys === undefined) {
    order.push([key]);
    return;
  }
  keys.splice(found.block === block ? found.index : keys.length, 0, key);
  if (keys.length > blockMax) order.splice(block + 1, 0, keys.splice(keys.length >>> 1));
}

export function removeKey(order: SortedKeys, key: string): void {
  const { block, index } = seek(order, (other) => other < key);
  const keys = order[block];
  if (keys === undefined) return;
  keys.splice(index, 1);
  const next = order[block + 1];
  if (keys.length === 0) order.splice(block, 1);
  else if (next !== undefined && keys.length + next.length <= blockMax / 2) {
    keys.push(...next);
    order.splice(block + 1, 1);
  }
}

function startOf(order: OrderView, range: KeyRange): Place {
  const from = "prefix" in range ? range.prefix : range.from;
  return seek(order, (key) => key < from);
}

function endOf(order: OrderView, range: KeyRange): Place {
  if ("prefix" in range) {
    // Keys with a prefix stand together, right after those that are less than the prefix itself.
    const { prefix } = range;
    return seek(order, (key) => key < prefix || key.startsWith(prefix));
  }
  const { to } = range;
  return seek(order, (key) => to === null || key < to);
}

/** How many keys are between two places; negative if `end` comes before `start`. */
function distance(order: OrderView, start: Place, end: Place): number {
  if (start.block > end.block) return -distance(order, end, start);
  let keys = end.index - start.index;
  for (let block = start.block; block < end.block; block++) keys += order[block]?.length ?? 0;
  return keys;
}

export function countKeys(order: OrderView, range: KeyRange): number {
  return Math.max(0, distance(order, startOf(order, range), endOf(order, range)));
}

/** The first keys of a range that come after the key `after`, if it is given, and how many there are. */
export function keysIn(
  order: OrderView,
  range: KeyRange,
  keysMax: number,
  after?: string,
): { readonly keys: string[]; readonly total: number } {
  const first = startOf(order, range);
  const later = after === undefined ? first : seek(order, (key) => key <= after);
  const start = distance(order, first, later) > 0 ? later : first;
  const total = Math.max(0, distance(order, start, endOf(order, range)));
  const keys: string[] = [];
  const count = Math.min(total, keysMax);
  for (let { block, index } = start; keys.length < count; block++, index = 0) {
    keys.push(...order[block]?.slice(index, index + count - keys.length) ?? []);
  }
  return { keys, total };
}
