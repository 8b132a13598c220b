// Keeps the plain messages that the time limit has deferred, since no sender would repeat them.
// A sender's later plain messages wait behind its deferred one, so that they stay in order.

import { isEqual } from "../data/equal.ts";
import { roughLength } from "../data/lengths.ts";
import type { AgentId } from "../id.ts";
import type { Envelope } from "../messages/envelope.ts";

/** How long a message or a timer waits after the time limit has deferred its handler. */
export const deferredMs = 250;

/** How many messages and characters may wait. Further ones are dropped, as by any full queue. */
export const deferredMax = { messages: 10_000, length: 64 << 20 } as const;

/** @internal */
export class DeferredMail {
  /** The waiting messages of each sender, the oldest first. No list is empty. */
  readonly #queues = new Map<AgentId, Envelope[]>();
  readonly #seen = new WeakSet<Envelope>();
  #count = 0;
  #length = 0;
  #retryMs: number | undefined;
  #dropped = 0;

  /**
   * Whether a message may run now. If not, it is kept, or it is a copy.
   *
   * @param isRepeated Whether its sender repeats it until it is answered.
   */
  admit(envelope: Envelope, isRepeated: boolean): boolean {
    if (this.remove(envelope)) return true;
    const queue = this.#queues.get(envelope.from);
    const { message } = envelope;
    const isCopy = (kept: Envelope) =>
      kept.message.id === message.id && isEqual(kept.message, message);
    if (isRepeated && queue?.some(isCopy)) return false;
    if (this.#seen.has(envelope)) return false;
    if (queue !== undefined && this.#reserve(envelope)) queue.push(envelope);
    return queue === undefined;
  }

  /** Removes a message if it is the first of its sender, and returns whether it was. */
  remove(envelope: Envelope): boolean {
    const queue = this.#queues.get(envelope.from);
    if (queue?.[0] !== envelope) return false;
    queue.shift();
    this.#account(envelope, -1);
    if (queue.length === 0) this.#queues.delete(envelope.from);
    else this.#retryMs = 0;
    return true;
  }

  /** Keeps the message that was admitted last, because its handler was deferred. */
  defer(envelope: Envelope): void {
    if (this.#reserve(envelope)) this.#queues.getOrInsert(envelope.from, []).unshift(envelope);
    this.#retryMs = deferredMs;
  }

  /** When to deliver {@linkcode due} again; undefined if nothing has changed since the last call. */
  takeRetryMs(): number | undefined {
    const ms = this.#retryMs;
    this.#retryMs = undefined;
    return ms;
  }

  /** How many messages have found no room since the last call. */
  takeDropped(): number {
    const count = this.#dropped;
    this.#dropped = 0;
    return count;
  }

  /** The first message of each sender. It stays here until it is admitted. */
  due(): Envelope[] {
    if (this.#count > 0) this.#retryMs = deferredMs;
    return this.#queues.values().flatMap((queue) => queue.slice(0, 1)).toArray();
  }

  /** Removes and returns all messages. */
  takeAll(): Envelope[] {
    const all = [...this.#queues.values()].flat();
    this.#queues.clear();
    this.#count = this.#length = 0;
    return all;
  }

  #reserve(envelope: Envelope): boolean {
    if (this.#count >= deferredMax.messages || this.#length >= deferredMax.length) {
      this.#dropped++;
      return false;
    }
    this.#seen.add(envelope);
    this.#account(envelope, 1);
    return true;
  }

  #account({ message }: Envelope, sign: 1 | -1): void {
    this.#count += sign;
    this.#length += sign * roughLength(message);
  }
}
