// Makes an entity's head and segments agree with the rows that are left, once some of its keys were lost to damage.

import { headKeyOf, purgeKeyOf, purgeMark } from "../../contract/owned_keys.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { keysIn, rowKeyOf, type StoreReader, textOfRowKey } from "../../store.ts";
import { hasKey, withRange } from "./intervals.ts";
import {
  type CollectionHead,
  formatHead,
  keysOf,
  parseHead,
  parseOwnKey,
  type Segment,
  usualSegmentSize,
} from "./owned_head.ts";

/**
 * Returns the new text of each key that changes, and null for one to delete. A lost head is made again from the keys.
 * But only the head knew which rows were deleted, so if a purge was under way, all rows are lost with it.
 *
 * @param lost Keys of the table of the entities, as the store has them. The caller deletes those that get no new text.
 */
export function* recountRows(
  store: StoreReader,
  owner: string,
  lost: ReadonlySet<string>,
): Generator<void, Map<string, string | null>> {
  const headKey = rowKeyOf(headKeyOf(owner));
  const markKey = rowKeyOf(purgeKeyOf(owner));
  const head = parseHead(lost.has(headKey) ? undefined : store.get("entity", headKey));
  const areAllLost = lost.has(headKey) && store.keys("entity", markKey, 1)[0] === markKey;
  const changes = new Map<string, string | null>();
  for (const collection of head.collections.values()) Object.assign(collection, noRows());

  for (const key of keysIn(store, "entity", headKey)) {
    yield;
    const own = textOfRowKey(key.slice(headKey.length));
    const parts = parseOwnKey(own);
    if (parts === undefined || hasKey(head.dead, own)) continue;
    const { name, life, isSegment, position } = parts;
    const { rows, segments, end } = keysOf(name, parts);
    head.lives = Math.max(head.lives, life);
    if (areAllLost) {
      head.dead = withRange(head.dead, [rows, end]);
    } else if (isSegment) {
      // The segments of a collection sort after its rows, so the new ones are all known.
      if (!changes.has(key)) changes.set(key, null);
    } else {
      const collection = head.collections.getOrInsert(name, { life, last: 0, ...noRows() });
      reserveId(collection, position);
      const full = lost.has(key) ? undefined : appendRow(collection, position);
      if (full) changes.set(headKey + rowKeyOf(segments + full.from), String(full.count));
    }
  }
  changes.set(headKey, formatHead(head));
  return changes.set(markKey, head.dead.length > 0 ? purgeMark : null);
}

const noRows = (): Pick<CollectionHead, "count" | "tail"> => ({
  count: 0,
  tail: { from: "", count: 0 },
});

/** Keeps `add` from giving the id of a row again, even of a lost one. */
function reserveId(collection: CollectionHead, position: string): void {
  const id = valueOfSortKey(position);
  if (typeof id === "number") collection.last = Math.max(collection.last, Math.floor(id));
}

/** Counts a row that follows all counted ones. If it begins a new segment, this returns the full one before it. */
function appendRow(collection: CollectionHead, position: string): Segment | undefined {
  const { tail } = collection;
  const isFull = tail.count === usualSegmentSize;
  collection.count++;
  collection.tail = isFull ? { from: position, count: 1 } : { ...tail, count: tail.count + 1 };
  return isFull ? tail : undefined;
}
