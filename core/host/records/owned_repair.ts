// Makes an entity's head and segments agree with the rows that are left, once some of its keys were lost to damage.

import { headKeyOf, purgeKeyOf, purgeMark } from "../../contract/owned_keys.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { keysIn, rowKeyOf, type StoreReader, textOfRowKey } from "../../store.ts";
import { hasKey, withRange } from "./intervals.ts";
import { formatHead, keysOf, parseHead, parseOwnKey, usualSegmentSize } from "./owned_head.ts";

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
  const start = headKeyOf(owner);
  const headKey = rowKeyOf(start);
  const markKey = rowKeyOf(purgeKeyOf(owner));
  const head = parseHead(lost.has(headKey) ? undefined : store.get("entity", headKey));
  const areAllLost = lost.has(headKey) && store.keys("entity", markKey, 1)[0] === markKey;
  const changes = new Map<string, string | null>();
  const empty = () => ({ count: 0, tail: { from: "", count: 0 } });
  for (const collection of head.collections.values()) Object.assign(collection, empty());

  for (const key of keysIn(store, "entity", headKey)) {
    yield;
    const own = textOfRowKey(key).slice(start.length);
    const parts = parseOwnKey(own);
    if (parts === undefined || hasKey(head.dead, own)) continue;
    const { name, life, isSegment, position } = parts;
    const { rows, segments, end } = keysOf(name, parts);
    head.lives = Math.max(head.lives, life);
    if (areAllLost) head.dead = withRange(head.dead, [rows, end]);
    // The segments of a collection sort after its rows, so the new ones are all known.
    else if (isSegment) changes.set(key, changes.get(key) ?? null);
    else if (!lost.has(key)) {
      const collection = head.collections.get(name) ?? { life, last: 0, ...empty() };
      head.collections.set(name, collection);
      const { from, count } = collection.tail;
      const isFull = count === usualSegmentSize;
      if (isFull) changes.set(rowKeyOf(start + segments + from), String(count));
      collection.tail = isFull ? { from: position, count: 1 } : { from, count: count + 1 };
      collection.count++;
    }
    const id = isSegment ? undefined : valueOfSortKey(position);
    const collection = head.collections.get(name);
    if (collection && typeof id === "number") {
      collection.last = Math.max(collection.last, Math.floor(id));
    }
  }
  changes.set(headKey, formatHead(head));
  return changes.set(markKey, head.dead.length > 0 ? purgeMark : null);
}
