// The latest write of each recently changed entity. With it, the answer to a query waits only for
// the writes of its own entity. A write is a step with records, counted as in `Release.writes`.
//
// A query runs on the latest state, so it sees every acknowledged write. It shows no write that can
// still be lost, because its handler gets only one entity and the attrs, and writes become durable
// in order. Whatever the entity's latest write followed from is therefore durable with it.
//
// - A deletion is a record of its entity. This table is apart from the cache and the store, so an
//   entry outlasts a deletion, an eviction and a flush.
// - Volatile state may follow from any record so far. So an entity with `init` counts as changed by
//   every handler but a query's, with or without a record.
// - A handler that throws is rolled back, but its entry stays, which can only lengthen a wait. The
//   failure of a query is not an answer, and waits for all writes.
// - After a move, a change of shards, an upgrade or new attrs, the agent starts again. All entities
//   then count as changed by its latest write, and again by a record of the attrs. `upgrade`
//   depends only on the stored entity, so it gives the same state after a crash.
//
// Such an answer overtakes earlier messages. Clients and gateways match answers by their tags, but
// an agent may rely on the order of messages, so answers to agents wait for all writes.
// list_writes.ts continues this argument for lists, and agents/replicated/executor/reads.ts for an
// agent with `boxes`.

import { assert } from "../../error.ts";

/** Roughly how many characters `#newer` and `#older` each hold: about 1,500 short keys. */
export const generationLengthMax = 64 * 1024;

/** The overhead of one entry, in characters, which is added to the length of its key. */
const entryLength = 32;

/**
 * Maps each entity's key to the number of the last write that changed it, in bounded memory. The
 * number is exact for recent changes, and an upper bound for older ones.
 *
 * @internal
 */
export class RecentWrites {
  #newer = new Map<string, number>();
  #newerLength = 0;
  #older = new Map<string, number>();
  /** An upper bound of the write numbers in `#older`. */
  #olderMax = 0;
  /** An upper bound of the writes that were evicted, or that may have changed all entities. */
  #floor = 0;
  #latest = 0;

  /** Records that a write changes an entity. `write` never decreases from call to call. */
  add(key: string, write: number): void {
    assert(write >= this.#latest, "writes are added in order");
    this.#latest = write;
    const { size } = this.#newer;
    if (this.#newer.set(key, write).size > size) this.#newerLength += key.length + entryLength;
    if (this.#newerLength < generationLengthMax) return;
    this.addForAll(this.#olderMax);
    [this.#older, this.#olderMax] = [this.#newer, write];
    [this.#newer, this.#newerLength] = [new Map(), 0];
  }

  /** Records that a write may have changed any entity. */
  addForAll(write: number): void {
    this.#floor = Math.max(this.#floor, write);
  }

  /** How many writes must be durable before the entity's state may be shown. */
  of(key: string): number {
    return Math.max(this.#floor, this.#newer.get(key) ?? this.#older.get(key) ?? 0);
  }
}
