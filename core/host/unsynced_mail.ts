// Mail within a box that waits for the disk, as if it left the box. Other local mail is delivered at once, and all that
// its receiver sends from then on waits for the sender's records. That would let a disk that hangs silence a gateway:
//
//   1. The leader on its box answers one request, while a sync is running.
//   2. The proxy and the gateway take that answer, so all their output waits for that sync.
//   3. The sync never ends. Another box leads, but no request from this gateway reaches it.
//
// So agents that only relay the requests of others (`isRelay` in priority.ts) learn nothing before it is on disk.

import { roughLength } from "../data/lengths.ts";
import type { Envelope } from "../messages/envelope.ts";
import { Queue } from "./queue.ts";

/** How many messages may wait. Agents stop long before that, because of `length`. */
export const unsyncedMailMax = 100_000;

/** The length of so many is not counted, which spares a box with a quick disk that work. */
const uncountedMax = 16;

interface Held {
  readonly envelope: Envelope;
  /** See `Release.writes`. */
  readonly writes: number;
  readonly length: number;
}

/**
 * The mail for the relays of one host.
 *
 * @internal
 */
export class UnsyncedMail {
  /** How many writes are on disk. Infinite, so that no mail waits, until the driver reports a number. */
  synced = Infinity;
  /** The rough length of the mail that waits for the disk. */
  length = 0;
  /** Mail whose records are on disk now. It is older than the host's queue. */
  readonly ready: Queue<Envelope> = new Queue();
  #held: Held[] = [];

  /** Returns false if there is no room. */
  hold(envelope: Envelope, writes: number): boolean {
    if (this.#held.length >= unsyncedMailMax) return false;
    const length = this.#held.length < uncountedMax ? 0 : roughLength(envelope.message);
    this.length += length;
    this.#held.push({ envelope, writes, length });
    return true;
  }

  /** This many writes are on disk. Returns whether the host has mail to deliver in a step. */
  release(synced: number): boolean {
    this.synced = synced;
    if (this.#held.length === 0) return false;
    for (const held of this.#held.splice(0)) {
      if (held.writes > synced) this.#held.push(held);
      else {
        this.length -= held.length;
        this.ready.push(held.envelope);
      }
    }
    return this.ready.size > 0;
  }

  /** Removes the mail for some receivers, and returns it in order. */
  takeFor(isWanted: (envelope: Envelope) => boolean): Held[] {
    const taken: Held[] = [];
    for (let left = this.ready.size, envelope; left-- > 0 && (envelope = this.ready.shift());) {
      if (isWanted(envelope)) taken.push({ envelope, writes: 0, length: 0 });
      else this.ready.push(envelope);
    }
    for (const held of this.#held.splice(0)) {
      (isWanted(held.envelope) ? taken : this.#held).push(held);
    }
    for (const { length } of taken) this.length -= length;
    return taken;
  }
}
