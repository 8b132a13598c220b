// Limits how much a box queues for all slow readers together, in addition to the limit of each queue. At the limit, the
// longest queue accepts nothing more, and drops its newest entries if a shorter one needs the room.

import { assert } from "../../core/error.ts";

/** The default limit for all readers of a box together, in the units of the queues: characters or bytes. */
export const backlogMaxDefault: number = 64 << 20;

/** The limit that all queues of a box share. */
export class SendQueueLimit {
  readonly #max: number;
  readonly #shares = new Set<Share>();
  #total = 0;

  constructor(max: number = backlogMaxDefault) {
    this.#max = max;
  }

  /** The total size of all queues. */
  get total(): number {
    return this.#total;
  }

  /**
   * Adds a queue. It keeps its share until {@linkcode SendQueueLimit.leave}.
   *
   * @param giveUp Called when another queue needs room. Must release some of this queue's share.
   */
  join(giveUp: () => void): Share {
    const share = { size: 0, giveUp };
    this.#shares.add(share);
    return share;
  }

  leave(share: Share): void {
    this.release(share, share.size);
    this.#shares.delete(share);
  }

  /** Reserves room for `amount` more in a queue. Returns whether there was room. */
  reserve(share: Share, amount: number): boolean {
    while (this.#total + amount > this.#max) {
      const longest = this.#longestBut(share, amount);
      // A single entry larger than the limit is accepted if all queues are empty.
      if (longest === undefined && this.#total > 0) return false;
      if (longest === undefined) break;
      const { size } = longest;
      longest.giveUp();
      assert(longest.size < size, "a queue that gives up releases room");
    }
    share.size += amount;
    this.#total += amount;
    return true;
  }

  /** Releases room after data was written or dropped. */
  release(share: Share, amount: number): void {
    const released = Math.min(amount, share.size);
    share.size -= released;
    this.#total -= released;
    assert(this.#total >= share.size, "the total includes every share");
  }

  // The longest queue; undefined if that is the queue of `asker`, or would become it.
  #longestBut(asker: Share, amount: number): Share | undefined {
    let longest: Share | undefined;
    let size = asker.size + amount;
    for (const share of this.#shares) {
      if (share.size <= size) continue;
      longest = share;
      size = share.size;
    }
    return longest;
  }
}

/** One queue's share of a {@linkcode SendQueueLimit}. */
export interface Share {
  size: number;
  readonly giveUp: () => void;
}
