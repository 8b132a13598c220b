// A subscription as an async iterator. There is no backpressure: a slow loop loses the oldest
// events, and gets `ovid.missed` in their place.

import type { AnyMessage } from "../core/contract/agent.ts";
import { type Missed, missed } from "../core/messages/events.ts";
import { Queue } from "../core/host/queue.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import type { OptionTable } from "../core/text/option_table.ts";

/** The options of a subscription. */
export interface SubscribeOptions {
  /** The entity whose events are wanted, if the agent has `keyedBy`; default: all events of the agent. */
  readonly key?: string | number;
  /** Ends the subscription and its loop, without an error. */
  readonly signal?: AbortSignal;
  /** The time limit for starting; default: the client's deadline. Later outages never end it. */
  readonly deadlineMs?: number;
  /** How many events may wait for the loop; default 10,000. Beyond that, the oldest are missed. */
  readonly bufferMax?: number;
}

/** The options of a subscription that can be resumed. */
export type FollowOptions = Pick<SubscribeOptions, "signal" | "deadlineMs"> & {
  /** The entity to follow, or up to 100 of them. */
  readonly key: string | number | { readonly in: readonly (string | number)[] };
  /** The `cursor` of a first page, or of the last event that was handled; default: from now on. */
  readonly after?: string | undefined;
  /** How many events may wait for the loop; default 10,000. Further ones are fetched once it has caught up. */
  readonly bufferMax?: number;
};

/** @internal */
export type AnySubscribeOptions = Omit<SubscribeOptions, "key"> & Partial<FollowOptions> & {
  readonly rows?: string;
  readonly emitted?: boolean;
};

export const subscribeOptions: OptionTable<AnySubscribeOptions> = {
  rows: true,
  emitted: true,
  after: true,
  key: true,
  signal: true,
  deadlineMs: true,
  bufferMax: true,
};

/**
 * The events of an agent or of one key, in order and without duplicates. An event `{ type:
 * "ovid.missed" }` marks each possible gap. Leaving the loop ends the subscription.
 */
export interface Subscription<E = AnyMessage, Gap = Missed> extends AsyncIterableIterator<E | Gap> {
  /**
   * Resolves when the subscription is active: no later event is lost without an `ovid.missed`. A
   * query that is asked afterwards sees the effects of all earlier events.
   *
   * @throws {OperationError} if the subscription is refused, does not start in time, or is closed
   * first. In the first two cases the loop throws too.
   */
  started(): Promise<void>;
  /** Ends the subscription and its loop. */
  close(): void;
  /** Does what `close` does, at the end of a `using` block. */
  [Symbol.dispose](): void;
}

/** A subscription's buffer, with the methods through which the client fills it. */
export class SubscriptionBuffer implements Subscription {
  readonly #events = new Queue<AnyMessage>();
  readonly #bufferMax: number;
  readonly #onEnd: () => void;
  readonly #onEmpty: () => void;
  /** Whether events were dropped from the front of the buffer, so that `missed` comes next. */
  #hasGap = false;
  #latest: AnyMessage | undefined;
  #hasStarted = false;
  #isOver = false;
  #failure: OperationError | undefined;
  readonly #wakeups: (() => void)[] = [];

  /** @param onEmpty Called when the loop has taken all events, and waits for more. */
  constructor(bufferMax: number, onEnd: () => void, onEmpty = () => {}) {
    this.#onEmpty = onEmpty;
    this.#bufferMax = bufferMax;
    this.#onEnd = onEnd;
  }

  get size(): number {
    return this.#events.size;
  }

  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  start(): void {
    this.#hasStarted = true;
    this.#wake();
  }

  push(event: AnyMessage): void {
    if (event === missed && this.#latest === missed && this.#events.size > 0) return;
    this.#events.push(this.#latest = event);
    if (this.#events.size > this.#bufferMax) {
      this.#events.shift();
      this.#hasGap = this.#events.first !== missed;
    }
    this.#wake();
  }

  async started(): Promise<void> {
    while (!this.#hasStarted) {
      if (this.#isOver) {
        throw this.#failure ?? new OperationError(true, "The subscription was closed");
      }
      await this.#nextChange();
    }
  }

  async next(): Promise<IteratorResult<AnyMessage, undefined>> {
    while (!this.#isOver) {
      const value = this.#hasGap ? missed : this.#events.shift();
      this.#hasGap = false;
      if (value !== undefined) return { done: false, value };
      this.#onEmpty();
      await this.#nextChange();
    }
    if (this.#failure !== undefined) throw this.#failure;
    return { done: true, value: undefined };
  }

  return(): Promise<IteratorResult<AnyMessage, undefined>> {
    this.close();
    return Promise.resolve({ done: true, value: undefined });
  }

  fail(failure: OperationError): void {
    if (!this.#isOver) this.#failure = failure;
    this.close();
  }

  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#events.truncate(0);
    this.#onEnd();
    this.#wake();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #nextChange(): Promise<void> {
    return new Promise((resolve) => void this.#wakeups.push(resolve));
  }

  #wake(): void {
    if (this.#wakeups.length > 0) { for (const wake of this.#wakeups.splice(0)) wake(); }
  }
}
