// Virtual time, and its pending events. Time passes only when the next event is taken.

import { BinaryHeap } from "@std/data-structures/binary-heap";
import { OvidError } from "../../core/error.ts";

/**
 * How many events may be pending: agents that answer each message with two would exhaust any
 * memory.
 */
const pendingMaxDefault = 1_000_000;

interface Entry<E> {
  readonly atUs: number;
  /** Breaks ties: of two events at one moment, the one scheduled first comes first. */
  readonly sequence: number;
  readonly event: E;
}

/** A clock that jumps from event to event, in whole microseconds. */
export class Timeline<E> {
  /**
   * A binary heap on (time, order of scheduling), so that the order of events depends on nothing
   * else.
   */
  readonly #heap = new BinaryHeap<Entry<E>>(byTime);
  readonly #pendingMax: number;
  #sequence = 0;
  #nowUs = 0;
  #eventsAtOnce = 0;

  constructor(pendingMax = pendingMaxDefault) {
    this.#pendingMax = pendingMax;
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  /** How many events happened since time last moved. */
  get eventsAtOnce(): number {
    return this.#eventsAtOnce;
  }

  /**
   * Schedules `event` for `atUs`, or for now if that has passed.
   *
   * @throws {OvidError} `sim.liveness` if too much is pending.
   */
  schedule(atUs: number, event: E): void {
    if (this.#heap.length >= this.#pendingMax) {
      throw new OvidError(
        "sim.liveness",
        `Cannot simulate more: ${this.#pendingMax} events are pending, and they breed`,
      );
    }
    const entry = { atUs: Math.max(atUs, this.#nowUs), sequence: this.#sequence++, event };
    this.#heap.push(entry);
  }

  /** The next event, if it is due by `endUs`; moves the time to it. */
  next(endUs: number): E | undefined {
    const first = this.#heap.peek();
    if (first === undefined || first.atUs > endUs) return undefined;
    this.pass(first.atUs);
    this.#eventsAtOnce++;
    return this.#heap.pop()?.event;
  }

  /** Lets time pass until `atUs`, unless it already has. */
  pass(atUs: number): void {
    if (atUs <= this.#nowUs) return;
    this.#nowUs = atUs;
    this.#eventsAtOnce = 0;
  }

  /** All pending events, in an arbitrary order that is the same in every run. */
  *pending(): Generator<E> {
    for (const { event } of this.#heap.toArray()) yield event;
  }
}

/**
 * Virtual milliseconds as whole microseconds.
 *
 * @throws {RangeError} if `ms` is not a valid time.
 */
export function toUs(ms: number): number {
  if (ms >= 0 && ms < Number.MAX_SAFE_INTEGER / 1000) return Math.round(ms * 1000);
  throw new RangeError(`Cannot use ${ms} ms as virtual time, expected 0 or more`);
}

function byTime(a: Entry<unknown>, b: Entry<unknown>): number {
  return a.atUs - b.atUs || a.sequence - b.sequence;
}
