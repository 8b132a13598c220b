// Counts the rows of a collection in segments: runs of consecutive ids. So a step can delete a
// range of any size, and know how many rows are left, after reading only the rows of the two
// segments at its ends.

import { assert } from "../../error.ts";
import type { Interval } from "../../store_index.ts";
import type { CollectionHead, Segment } from "../records/owned_head.ts";
import { successorOf } from "../records/intervals.ts";
import type { OwnedTable } from "./owned_table.ts";

/** An upper bound of all positions, which are the sort keys of rows' ids. */
export const endPosition = "~";

export interface SegmentOptions {
  readonly table: OwnedTable;
  /** The key prefix of the collection's segments. */
  readonly prefix: string;
  readonly head: CollectionHead;
  /** The target number of rows in a segment. A segment is split when it has twice as many. */
  readonly size: number;
  /** Lists the positions of the first `limit` rows in a range. */
  readonly positions: (range: Interval, limit: number) => string[];
}

export class Segments {
  readonly #options: SegmentOptions;

  constructor(options: SegmentOptions) {
    this.#options = options;
  }

  /** Counts a row that was just stored. */
  added(position: string): void {
    const { head, size, positions } = this.#options;
    const { from, count } = this.#find(position);
    head.count++;
    if (count + 1 < 2 * size) return this.#write({ from, count: count + 1 });
    const middle = positions([from, endPosition], size + 1)[size];
    assert(middle !== undefined, "a segment has the rows that it counts");
    const second = { from: middle, count: count + 1 - size };
    if (from === head.tail.from) head.tail = second;
    this.#write({ from, count: size });
    this.#write(second);
  }

  /** Stops counting a row that was just deleted. */
  deleted(position: string): void {
    const { from, count } = this.#find(position);
    this.#options.head.count--;
    this.#shrink({ from, count: count - 1 }, from === position);
  }

  /** Stops counting the rows of a range, and returns their number. `remove` must delete or hide that many. */
  deleteRange([low, high]: Interval, remove: (count: number) => void): number {
    const { head, positions } = this.#options;
    const segments = [this.#find(low), ...this.#within([successorOf(low), high])];
    const losses = segments.map(({ from, count }, at) => {
      const next = segments[at + 1]?.from;
      const isWhole = from >= low && next !== undefined;
      return isWhole ? count : positions([from > low ? from : low, next ?? high], count).length;
    });
    const total = losses.reduce((sum, each) => sum + each);
    head.count -= total;
    remove(total);
    for (const [at, { from, count }] of segments.entries()) {
      const loss = losses[at] ?? 0;
      if (loss > 0) this.#shrink({ from, count: count - loss }, from >= low);
    }
    return total;
  }

  /**
   * Writes a segment that has lost rows. If it has lost its first row, it now begins at the next
   * one. If it is empty, it is removed.
   */
  #shrink({ from, count }: Segment, hasLostFirst: boolean): void {
    const { table, prefix, head, positions } = this.#options;
    assert(count >= 0, "a segment has counted each of its rows");
    if (from === "" || !hasLostFirst) return this.#write({ from, count });
    const isTail = from === head.tail.from;
    if (!isTail) table.set(prefix + from, null);
    if (count > 0) {
      const [next] = positions([from, endPosition], 1);
      assert(next !== undefined, "a segment has the rows that it counts");
      if (isTail) head.tail = { from: next, count };
      return this.#write({ from: next, count });
    }
    if (!isTail) return;
    head.tail = this.#storedAt(from);
    table.set(prefix + head.tail.from, null);
  }

  #find(position: string): Segment {
    const { tail } = this.#options.head;
    return position >= tail.from ? tail : this.#storedAt(position);
  }

  /** The last segment in the table that does not begin after a position. */
  #storedAt(position: string): Segment {
    const { table, prefix } = this.#options;
    const [key] = table.keys([prefix, prefix + successorOf(position)], 1, true);
    assert(key !== undefined, "the first segment begins before every row");
    return this.#read(key);
  }

  /** The segments that begin in a range. */
  #within([low, high]: Interval): Segment[] {
    const { table, prefix, head: { tail } } = this.#options;
    const stored = tail.from === "" ? [] : table.keys([prefix + low, prefix + high], 2 ** 30);
    const isTailWithin = low <= tail.from && tail.from < high;
    return [...stored.map((key) => this.#read(key)), ...isTailWithin ? [tail] : []];
  }

  #read(key: string): Segment {
    const { table, prefix } = this.#options;
    const count = Number(table.get(key));
    assert(Number.isInteger(count), "a segment has a count");
    return { from: key.slice(prefix.length), count };
  }

  #write(segment: Segment): void {
    const { table, prefix, head } = this.#options;
    if (segment.from === head.tail.from) head.tail = segment;
    else table.set(prefix + segment.from, String(segment.count));
  }
}
