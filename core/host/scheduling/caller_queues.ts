// The mail of clients and gateways that waits for one agent. Each caller has a queue, and the queues take turns, so a
// caller that sends too much delays mostly itself. A request with a deadline (core/messages/deadline.ts) is refused:
//
//   when it arrives    if there is no room, or if the wait in its queue has stayed above what its sender accepts;
//   at its turn        if its answer would come too late;
//   while it waits     if its queue is longer than its sender accepts, and requests keep coming faster than they run.
//
// A refusal says only that this copy did not run. Its sender knows whether there were others. A request that its sender has
// finished with is dropped.

import type { AnyMessage } from "../../contract/agent.ts";
import { requestIdentity, requestTagOf } from "../../contract/tags.ts";
import { roughLength } from "../../data/lengths.ts";
import type { AgentId } from "../../id.ts";
import {
  burstMs,
  type Deadline,
  deadlineIn,
  queuedReceipt,
  reserveMsMax,
} from "../../messages/deadline.ts";
import { bulkReserveMs, largeValueLength } from "../../messages/bulk.ts";
import { Queue } from "../queue.ts";
import { failureTo } from "../requests/requests.ts";
import { assert } from "../../error.ts";

/** The note that an agent cannot keep up with its callers. */
export const overloadedEvent = "agent.overloaded";

export const callerLimits = {
  /** How many messages may wait for an agent, and how many characters they may have. */
  count: 200_000,
  length: 128 << 20,
  /** A large value with a deadline is refused from this length on, which keeps room for the rest. */
  lengthForLarge: 24 << 20,
  /** How many short messages of other callers may run between two large values. */
  shortTurns: 256,
  /** How many copies of a queued request are counted. Further ones are lost, as mail may be. */
  copies: 64,
  /** A shorter queue is never too slow: its handlers are. */
  queuedMin: 16,
  /** A longer wait counts as overload even if nothing is refused. */
  overloadedMs: 5000,
} as const;

/** How often callers hear that their requests are queued. They would repeat them after 250 ms. */
const receiptMs = 80;

/** Over how long the pace of a queue is measured. */
const paceMs = 250;

interface Entry<T> {
  /** The latest copy of a request, which says through which box its caller is reached now. */
  item: T;
  /** How many refusals its sender would need: one for each copy that has arrived. */
  copies: number;
  readonly since: number;
  /** The number of a request with a deadline. Other mail has none, and never expires. */
  readonly number: number | undefined;
  /** What its copies are known by; undefined if it is no request. */
  readonly identity: number | string | undefined;
  readonly endsAt: number;
  readonly length: number;
}

interface CallerQueue<T> {
  readonly caller: AgentId;
  readonly entries: Queue<Entry<T>>;
  /** The queued requests by their identities. */
  readonly requests: Map<Entry<T>["identity"], Entry<T>>;
  /** The highest number of its requests. */
  last: number;
  /** The time between two of its messages when last measured, and how many have run since. */
  eachMs: number;
  measuredAt: number;
  served: number;
  /** How many requests have come since then. */
  arrived: number;
  /** The sender has finished with the requests up to this number, as when an HTTP client has hung up. */
  acked: number;
  /** The requests that came before this time are refused, as long as more than `keptMax` wait. */
  staleBefore: number;
  keptMax: number;
  /** Since when its wait has been too high. */
  highSince: number | undefined;
}

/** What the queues ask of their owner. */
export interface CallerEvents<T> {
  /** Sends a message to the caller of an item. */
  reply(item: T, message: AnyMessage): void;
  /** A request was refused, or the wait is very long. */
  overloaded(): void;
  /** Whether the link back to the caller of an item has much to write; default: never. */
  isCongested?(item: T): boolean;
}

export class CallerQueues<T> {
  readonly #events: CallerEvents<T>;
  readonly #queues = new Map<AgentId, CallerQueue<T>>();
  /** The callers' queues, in the order of their turns. */
  readonly #turns = new Queue<CallerQueue<T>>();
  #size = 0;
  #length = 0;
  #reviewAt = 0;
  /** How many short messages may still run ahead of the next large value. */
  #shortTurns = 0;

  constructor(events: CallerEvents<T>) {
    this.#events = events;
  }

  get size(): number {
    return this.#size;
  }

  /** Whether any queue can have its turn. */
  get isReady(): boolean {
    for (const queue of this.#queues.values()) if (!this.#isBlocked(queue)) return true;
    return false;
  }

  // Mail without a deadline could wait for ever for a caller that does not read.
  #isBlocked({ entries: { first } }: CallerQueue<T>): boolean {
    return first?.number !== undefined && this.#events.isCongested?.(first.item) === true;
  }

  /** Queues or refuses the item that carries a message. Returns false if it is dropped without a word, for lack of room. */
  add(item: T, caller: AgentId, message: AnyMessage, now: number): boolean {
    const tag = requestTagOf(message);
    const deadline = deadlineIn(tag);
    const number = deadline && tag?.[0];
    const known = this.#queues.get(caller);
    const isFull = this.#size >= callerLimits.count || this.#length >= callerLimits.length;
    if (known !== undefined && deadline !== undefined) known.acked = tag?.[2] ?? 0;
    // A sender of deadlines has a single session, so the number is enough.
    const identity = number ?? requestIdentity(caller, message);
    const earlier = known?.requests.get(identity);
    if (earlier !== undefined) {
      earlier.item = item;
      if (deadline !== undefined && earlier.copies < callerLimits.copies) earlier.copies++;
      return true;
    }
    const length = roughLength(message);
    const isCrowded = length >= largeValueLength && this.#length >= callerLimits.lengthForLarge;
    if (deadline === undefined) {
      if (isFull) return false;
    } else if (isFull || isCrowded || isTooSlow(known, deadline, now)) {
      this.#refuse(item, number, "it is overloaded; try again later");
      return true;
    }
    const queue = known ?? this.#open(caller, now);
    const leftMs = deadline?.leftMs ?? Infinity;
    const endsAt = now + leftMs - bulkReserveMs(length, leftMs);
    const entry = { item, copies: 1, since: now, number, identity, endsAt, length };
    queue.entries.push(entry);
    if (identity !== undefined) queue.requests.set(identity, entry);
    queue.last = Math.max(queue.last, number ?? 0);
    this.#size++;
    this.#length += length;
    return true;
  }

  /** The next item that is still worth running. With `skipsBlocked`, not one whose answer would wait in a link. */
  shift(now: number, skipsBlocked = false): T | undefined {
    const short = this.#shortTurns > 0
      ? this.#next(now, skipsBlocked, largeValueLength)
      : undefined;
    const entry = short ?? this.#next(now, skipsBlocked);
    if (short !== undefined) this.#shortTurns--;
    else if ((entry?.length ?? 0) >= largeValueLength) this.#shortTurns = callerLimits.shortTurns;
    return entry?.item;
  }

  /** Takes out all items, each as often as it has arrived, so that the next queue can refuse every copy. */
  *drain(now: number): Generator<T, void> {
    for (let entry; (entry = this.#next(now, false));) {
      for (let copy = 0; copy < entry.copies; copy++) yield entry.item;
    }
  }

  #next(now: number, skipsBlocked: boolean, lengthMax = Infinity): Entry<T> | undefined {
    for (let queue, left = this.#turns.size; left > 0 && (queue = this.#turns.shift()); left--) {
      this.#expire(queue, now);
      const isTooLong = lengthMax < Infinity && (queue.entries.first?.length ?? 0) >= lengthMax;
      if (isTooLong || (skipsBlocked && this.#isBlocked(queue))) {
        this.#turns.push(queue);
        continue;
      }
      const entry = this.#remove(queue);
      queue.served++;
      if (queue.entries.size > 0) this.#turns.push(queue);
      else this.#queues.delete(queue.caller);
      if (entry !== undefined) return entry;
    }
  }

  /** Now and then: refuses what has expired, and tells callers what still waits. */
  review(now: number): void {
    if (now < this.#reviewAt) return;
    this.#reviewAt = now + receiptMs;
    const size = this.#queues.values().reduce((sum, { entries }) => sum + entries.size, 0);
    assert(size === this.#size && (size > 0 || this.#length === 0), "each entry is counted once");
    assert(this.#turns.size === this.#queues.size, "each queue waits for one turn");
    for (const queue of this.#queues.values()) {
      this.#expire(queue, now);
      const { first } = queue.entries;
      if (first === undefined || now - first.since < receiptMs) continue;
      if (now - first.since >= callerLimits.overloadedMs) this.#events.overloaded();
      if (first.number === undefined) continue;
      this.#events.reply(first.item, queuedReceipt([first.number, queue.last]));
    }
  }

  #open(caller: AgentId, now: number): CallerQueue<T> {
    const queue: CallerQueue<T> = {
      caller,
      entries: new Queue(),
      requests: new Map(),
      last: 0,
      eachMs: 0,
      measuredAt: now,
      served: 0,
      arrived: 0,
      acked: 0,
      staleBefore: -Infinity,
      keptMax: Infinity,
      highSince: undefined,
    };
    this.#queues.set(caller, queue);
    this.#turns.push(queue);
    return queue;
  }

  // Without a reserve, each request of a long queue would run at its last moment, and every answer be late.
  #expire(queue: CallerQueue<T>, now: number): void {
    for (let entry; (entry = queue.entries.first) !== undefined;) {
      const reserveMs = this.#size > callerLimits.queuedMin
        ? Math.min((now - entry.since) / 2, reserveMsMax)
        : 0;
      const isGivenUp = (entry.number ?? Infinity) <= queue.acked;
      const isStale = entry.number !== undefined && entry.since < queue.staleBefore &&
        queue.entries.size > queue.keptMax;
      if (!isGivenUp && !isStale && now + reserveMs <= entry.endsAt) return;
      this.#remove(queue);
      // It may be a spare copy of a request that has its answer, which is no sign of overload.
      if (isGivenUp) continue;
      // A sender keeps waiting until it has as many refusals as it has sent copies.
      for (let copy = 0; copy < entry.copies; copy++) {
        this.#refuse(entry.item, entry.number, "it is overloaded, and could not answer in time");
      }
    }
  }

  #remove({ entries, requests }: CallerQueue<T>): Entry<T> | undefined {
    const entry = entries.shift();
    if (entry === undefined) return undefined;
    requests.delete(entry.identity);
    this.#size--;
    this.#length -= entry.length;
    return entry;
  }

  #refuse(item: T, number: number | undefined, why: string): void {
    this.#events.reply(item, failureTo({ number }, why, { code: "overloaded" }));
    this.#events.overloaded();
  }
}

/** Whether a new request would wait longer than its sender accepts, and that has been so for longer than a burst. */
function isTooSlow<T>(
  queue: CallerQueue<T> | undefined,
  { leftMs, queueMs }: Deadline,
  now: number,
): boolean {
  const first = queue?.entries.first;
  if (queue === undefined || first === undefined) return false;
  queue.arrived++;
  if (now - queue.measuredAt >= paceMs) {
    queue.eachMs = (now - queue.measuredAt) / Math.max(1, queue.served);
    // What was let in as a burst would delay all later requests, now that it has turned out to be none.
    const isFlooded = queue.arrived > queue.served && now - (queue.highSince ?? now) >= burstMs;
    if (isFlooded && queueMs !== undefined) {
      queue.staleBefore = now - queueMs / 2;
      queue.keptMax = callerLimits.queuedMin + queueMs / queue.eachMs;
    }
    queue.arrived = 0;
    queue.measuredAt = now;
    queue.served = 0;
  }
  const expectedMs = queue.entries.size * queue.eachMs;
  // A client repeats what is refused, which changes the order of its requests. So an estimate alone is not enough.
  const waitMs = queueMs === undefined ? Math.min(expectedMs, now - first.since) : expectedMs;
  const limitMs = Math.min(leftMs, queueMs ?? leftMs);
  if (waitMs < limitMs / 4) queue.highSince = undefined;
  if (waitMs <= limitMs || queue.entries.size < callerLimits.queuedMin) return false;
  return now - (queue.highSince ??= now) >= burstMs;
}

/** Remembers that an agent was overloaded, for its status and the log. */
export class OverloadMark {
  #markedAt = -Infinity;

  /** Returns whether that is worth a note: once a second. */
  set(now: number): boolean {
    if (now < this.#markedAt + 1000) return false;
    this.#markedAt = now;
    return true;
  }

  isSet(now: number): boolean {
    return now < this.#markedAt + 4000;
  }
}
