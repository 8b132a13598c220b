// Reads and combines sorted sets of places. A place is where an item stands in a list, as a text that sorts.

import { countBefore } from "../../data/binary_search.ts";
import { keyAfter } from "../../store.ts";
import type { KeySource } from "../rows/rows.ts";

/** Returns the first place that is not below `from`; undefined at the end. `from` never decreases between calls. */
export type Seek = (from: string) => string | undefined;

/** How many places are read at once, and about how many characters once their length is known. */
const batchMax = { places: 256, length: 4_000_000 };

/** Reads a source in batches, which grow while their places are used and shrink while they are skipped. */
export function seekIn(source: KeySource, firstSize: number): Seek {
  let batch: string[] = [];
  let at = 0;
  let calls = 0;
  let isLast = false;
  return (from) => {
    while (at < batch.length && (batch[at] ?? "") < from) at++;
    if (at === batch.length && !isLast) {
      const fitting = Math.ceil(batchMax.length / (batch.at(-1)?.length || 1));
      const size = Math.min(calls === 0 ? firstSize : 4 * calls, batchMax.places, fitting);
      batch = source(from, size);
      [at, calls, isLast] = [0, 0, batch.length < size];
    }
    calls++;
    return batch[at];
  };
}

/** A set that is in memory. */
export function seekAmong(places: Iterable<string>): Seek {
  const sorted = [...places].sort();
  return (from) => sorted[countBefore(sorted.length, (at) => (sorted[at] ?? "") < from)];
}

/** The places that any set has. */
export function unionOf(seeks: readonly Seek[]): Seek {
  if (seeks.length === 1 && seeks[0] !== undefined) return seeks[0];
  /** The next place of each set that has not ended, descending; undefined before its first seek. */
  const heads = seeks.map((seek): { seek: Seek; place?: string } => ({ seek }));
  return (from) => {
    for (let head = heads.at(-1); head !== undefined; head = heads.at(-1)) {
      if (head.place !== undefined && head.place >= from) return head.place;
      heads.pop();
      const place = head.seek(from);
      if (place === undefined) continue;
      head.place = place;
      heads.splice(countBefore(heads.length, (at) => (heads[at]?.place ?? "") > place), 0, head);
    }
  };
}

/**
 * Joins sets, of which each lets the others skip ahead (a zigzag join). Yields ascending places, and whether all sets have
 * each. The other places show the progress, so that the caller can stop though the sets hardly meet.
 */
export function* joined(
  seeks: readonly Seek[],
  from: string,
): Generator<readonly [place: string, isInAll: boolean], void> {
  for (;;) {
    let first: string | undefined;
    for (const seek of seeks) {
      const place = seek(from);
      if (place === undefined) return;
      from = place;
      first ??= place;
    }
    if (first === undefined) return;
    yield [first, first === from];
    if (first === from) from = keyAfter(from);
  }
}
