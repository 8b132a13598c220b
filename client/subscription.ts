// Events that a program can loop over. Nothing waits for a slow loop: it loses the oldest events, and is told so.

import type { AnyMessage } from "../core/contract/agent.ts";
import { type Missed, missed } from "../core/messages/events.ts";
import { Queue } from "../core/host/queue.ts";
import { OperationError } from "../core/messages/operation_error.ts";

/** The options of a subscription. */
export interface SubscribeOptions {
  /** The entity whose events are wanted, if the agent has `keyedBy`; default: all events of the agent. */
  readonly key?: string | number;
  /** Ends the subscription and its loop, without an error. */
  readonly signal?: AbortSignal;
  /** How long it may take to start; default: the client's deadline. Once it has started, it outlasts every outage. */
  readonly deadlineMs?: number;
  /** How many events may wait for the loop; default 10,000. Beyond that, the oldest are missed. */
  readonly bufferMax?: number;
}

/**
 * The events of an agent or of one key, in order and never twice. Where some may be missing, it has
 * `{ type: "ovid.missed" }`. Leaving the loop ends it.
 */
export interface Subscription<E = AnyMessage> extends AsyncIterableIterator<E | Missed> {
  /**
   * Resolves when the subscription holds: no later event is missed without notice. A query that is asked then sees the
   * effects of all earlier ones.
   *
   * @throws {OperationError} if it is refused, does not start in time, or is closed first. The loop throws the first two.
   */
  started(): Promise<void>;
  /** Ends the subscription and its loop. */
  close(): void;
  /** Does what `close` does, at the end of a `using` block. */
  [Symbol.dispose](): void;
}

/** A subscription, with the side that its client fills. */
export class Inbox implements Subscription {
  readonly #events = new Queue<AnyMessage>();
  readonly #bufferMax: number;
  readonly #onEnd: () => void;
  /** Whether something is missing before the events that wait. */
  #isBehind = false;
  #latest: AnyMessage | undefined;
  #hasStarted = false;
  #isOver = false;
  #failure: OperationError | undefined;
  readonly #wakeups: (() => void)[] = [];

  constructor(bufferMax: number, onEnd: () => void) {
    this.#bufferMax = bufferMax;
    this.#onEnd = onEnd;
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
      this.#isBehind = this.#events.first !== missed;
    }
    this.#wake();
  }

  async started(): Promise<void> {
    while (!this.#hasStarted) {
      if (this.#isOver) {
        throw this.#failure ?? new OperationError(true, "The subscription was closed");
      }
      await this.#change();
    }
  }

  async next(): Promise<IteratorResult<AnyMessage, undefined>> {
    while (!this.#isOver) {
      const value = this.#isBehind ? missed : this.#events.shift();
      this.#isBehind = false;
      if (value !== undefined) return { done: false, value };
      await this.#change();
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

  #change(): Promise<void> {
    return new Promise((resolve) => void this.#wakeups.push(resolve));
  }

  #wake(): void {
    if (this.#wakeups.length > 0) { for (const wake of this.#wakeups.splice(0)) wake(); }
  }
}
