// Puts the changes of a transaction roughly into the order of their keys, so that the writer's
// thread can write them as they arrive. A full sort would block the box for too long, so this is the
// first pass of a sample sort, and the writer sorts each batch.

import type { RowChange } from "../../core/store.ts";

/** The average number of changes in a range. */
const rangeSize = 128;

/** How many changes are placed between two yields, which takes about a millisecond. */
const placedAtOnce = 4096;

const isBefore = (a: RowChange, b: RowChange): boolean => a[0] === b[0] ? a[1] < b[1] : a[0] < b[0];

/** Orders changes by table and by range of keys. Those of one row keep their order. */
export function* inKeyRanges(changes: readonly RowChange[]): Generator<void, readonly RowChange[]> {
  if (changes.length <= rangeSize) return changes;
  const bounds: RowChange[] = [];
  for (let at = 0; at < changes.length; at += rangeSize) bounds.push(changes[at] as RowChange);
  bounds.sort((a, b) => Number(isBefore(b, a)) - Number(isBefore(a, b)));
  const ranges = Array.from({ length: bounds.length + 1 }, (): RowChange[] => []);
  let placed = 0;
  for (const change of changes) {
    // Each row of each flush comes here, so this binary search calls no function.
    let low = 0;
    for (let high = bounds.length; low < high;) {
      const middle = low + high >>> 1;
      const bound = bounds[middle] ?? change;
      if (bound[0] === change[0] ? bound[1] < change[1] : bound[0] < change[0]) low = middle + 1;
      else high = middle;
    }
    ranges[low]?.push(change);
    if (++placed % placedAtOnce === 0) yield;
  }
  const ordered: RowChange[] = [];
  for (const range of ranges) for (const change of range) ordered.push(change);
  return ordered;
}
