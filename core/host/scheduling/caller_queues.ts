// Fair queuing and load shedding for the messages of clients and gateways to one agent. Each caller
// has a queue, and the queues are served round-robin, so a caller that sends too much delays mostly
// itself. A request with a deadline (core/messages/deadline.ts) is refused:
//
// - on arrival, if the queues are full, or the wait has stayed above what its sender accepts;
// - at its turn, if its answer would come too late;
// - while it waits, if its queue is longer than its sender accepts, and requests keep arriving
//   faster than they run.
//
// A refusal says only that this copy of the request did not run. The sender knows whether it has
// sent others. A request that its sender no longer waits for is dropped.

import type { AnyMessage } from "../../contract/agent.ts";
import { requestIdentity, requestTagOf } from "../../contract/tags.ts";
import { roughLength } from "../../data/lengths.ts";
import type { AgentId } from "../../id.ts";
import {
  burstMs,
  deadlineIn,
  queuedReceipt,
  type RequestDeadline,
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
  /**
   * Once this many characters are queued, large requests with a deadline are refused. That keeps
   * capacity free for small ones.
   */
  lengthForLarge: 24 << 20,
  /** How many short messages of other callers may run between two large messages. */
  shortTurns: 256,
  /** How many duplicates of a queued request are counted. Further ones are dropped silently. */
  copies: 64,
  /** A queue shorter than this never counts as too slow: its wait comes from slow handlers. */
  queuedMin: 16,
  /** A wait of this length is reported as overload, even if no request is refused. */
  overloadedMs: 5000,
} as const;

/** How often callers are told that their requests are queued. Otherwise they retry after 250 ms. */
const receiptMs = 80;

/** The interval over which a queue's service rate is measured. */
const rateWindowMs = 250;

interface Entry<T> {
  /** The queued item. A retry replaces it, since the caller may now be reached via another box. */
  item: T;
  /** How many copies of the request have arrived. To refuse it, each copy must get a refusal. */
  copies: number;
  readonly since: number;
  /** The request's sequence number, if it has a deadline. Other messages never expire. */
  readonly number: number | undefined;
  /** The key by which duplicates are detected; undefined if the message is not a request. */
  readonly identity: number | string | undefined;
  readonly endsAt: number;
  readonly length: number;
}

interface CallerQueue<T> {
  readonly caller: AgentId;
  readonly entries: Queue<Entry<T>>;
  /** The queued requests by their identities. */
  readonly requests: Map<Entry<T>["identity"], Entry<T>>;
  /** The highest sequence number that has been queued. */
  last: number;
  /**
   * The average time between two served messages, as of `measuredAt`. `served` counts the messages
   * since then.
   */
  eachMs: number;
  measuredAt: number;
  served: number;
  /** How many requests have arrived since `measuredAt`. */
  arrived: number;
  /** The caller no longer waits for requests up to this number, as when an HTTP client hung up. */
  acked: number;
  /** The requests that came before this time are refused, as long as more than `keptMax` wait. */
  staleBefore: number;
  keptMax: number;
  /** Since when the expected wait has been above the caller's limit; undefined if it is not. */
  highSince: number | undefined;
}

/** The callbacks that {@linkcode CallerQueues} needs from its owner. */
export interface CallerEvents<T> {
  /** Sends a message to the caller of an item. */
  reply(item: T, message: AnyMessage): void;
  /** Called when a request is refused, or has waited for `callerLimits.overloadedMs`. */
  overloaded(): void;
  /** Whether the connection back to an item's caller has a backlog to write; default: never. */
  isCongested?(item: T): boolean;
  /** Whether a caller has written all that it may until the store catches up; default: never. */
  hasSpentShare?(caller: AgentId): boolean;
}

export class CallerQueues<T> {
  readonly #events: CallerEvents<T>;
  readonly #queues = new Map<AgentId, CallerQueue<T>>();
  /** The callers' queues, in the order of their turns. */
  readonly #turns = new Queue<CallerQueue<T>>();
  #size = 0;
  #length = 0;
  #reviewAt = 0;
  /** How many short messages may still run ahead of the next large message. */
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

  // Backpressure: a queue waits while the connection to its caller is congested. Messages without a
  // deadline are exempt, since they could wait forever for a caller that does not read.
  #isBlocked({ caller, entries: { first } }: CallerQueue<T>): boolean {
    return (first?.number !== undefined && this.#events.isCongested?.(first.item) === true) ||
      this.#events.hasSpentShare?.(caller) === true;
  }

  /**
   * Queues or refuses the item that carries `message`. Returns false if the queues are full and the
   * item is dropped without a reply.
   */
  add(item: T, caller: AgentId, message: AnyMessage, now: number): boolean {
    const tag = requestTagOf(message);
    const deadline = deadlineIn(tag);
    const number = deadline && tag?.[0];
    const known = this.#queues.get(caller);
    const isFull = this.#size >= callerLimits.count || this.#length >= callerLimits.length;
    if (known !== undefined && deadline !== undefined) known.acked = tag?.[2] ?? 0;
    // A caller that sends deadlines has a single session, so the number identifies its request.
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
    } else if (isFull || isCrowded || decideShedding(known, deadline, now)) {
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

  /**
   * Removes and returns the next item that has not expired. `skipsBlocked` skips the callers whose
   * connections are congested, or whose shares are spent.
   */
  shift(now: number, skipsBlocked = false): T | undefined {
    const short = this.#shortTurns > 0
      ? this.#next(now, skipsBlocked, largeValueLength)
      : undefined;
    const entry = short ?? this.#next(now, skipsBlocked);
    if (short !== undefined) this.#shortTurns--;
    else if ((entry?.length ?? 0) >= largeValueLength) this.#shortTurns = callerLimits.shortTurns;
    return entry?.item;
  }

  /**
   * Removes all items, to be queued elsewhere. Each is yielded once for every copy that arrived, so
   * that the new queue can still refuse every copy.
   */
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

  /** At most every `receiptMs`: refuses expired requests, and tells callers which are queued. */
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

  // Removes expired requests from the head of a queue. They expire `reserveMs` early. Otherwise
  // each request of a long queue would run just at its deadline, and every answer would be late.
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
      // An acknowledged request may be a duplicate of an answered one, which is not overload.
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

/**
 * Whether a new request would wait longer than its sender accepts, and that has been so for longer
 * than a burst. Also counts the arrival, updates the service rate, and marks old requests to shed.
 */
function decideShedding<T>(
  queue: CallerQueue<T> | undefined,
  { leftMs, queueMs }: RequestDeadline,
  now: number,
): boolean {
  const first = queue?.entries.first;
  if (queue === undefined || first === undefined) return false;
  queue.arrived++;
  if (now - queue.measuredAt >= rateWindowMs) {
    queue.eachMs = (now - queue.measuredAt) / Math.max(1, queue.served);
    // Requests were admitted as a short burst, but the overload has lasted. The oldest are shed, or
    // they would delay all later requests.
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
  // Clients set no `queueMs`, and retry refused requests, which reorders them. So without `queueMs`
  // an estimate is no reason to refuse: the oldest request must really have waited that long.
  const waitMs = queueMs === undefined ? Math.min(expectedMs, now - first.since) : expectedMs;
  const limitMs = Math.min(leftMs, queueMs ?? leftMs);
  if (waitMs < limitMs / 4) queue.highSince = undefined;
  if (waitMs <= limitMs || queue.entries.size < callerLimits.queuedMin) return false;
  return now - (queue.highSince ??= now) >= burstMs;
}

/** Remembers that an agent was overloaded, for its status and the log. */
export class OverloadMark {
  #markedAt = -Infinity;

  /** Marks the agent as overloaded. Returns whether to log that, which is at most once a second. */
  set(now: number): boolean {
    if (now < this.#markedAt + 1000) return false;
    this.#markedAt = now;
    return true;
  }

  isSet(now: number): boolean {
    return now < this.#markedAt + 4000;
  }
}
