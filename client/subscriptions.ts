// The subscriptions of an `AgentClient`. To their table (core/messages/subscription_table.ts), this file adds buffers, timers,
// and the choice of a box.

import type { AnyMessage } from "../core/contract/agent.ts";
import type { Json } from "../core/data/data.ts";
import type { Subscribe } from "../core/messages/events.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { tickMs } from "../core/messages/subscriber.ts";
import { topicIn, wantedIn } from "../core/messages/subscribing.ts";
import {
  type SubscriptionListener,
  SubscriptionTable,
} from "../core/messages/subscription_table.ts";
import type { Clock, ClockTimer } from "../transport/clock.ts";
import type { BoxLinks } from "./box_links.ts";
import { possibleMs } from "./durations.ts";
import { type AnySubscribeOptions, SubscriptionBuffer } from "./subscription.ts";

/** What subscriptions need of their client. */
export interface SubscriptionsOptions {
  readonly agent: string;
  readonly links: BoxLinks;
  readonly clock: Clock;
  /** The index of the link that a shard's questions go through. */
  placeOf(shard: number): number | undefined;
  send(place: number, message: AnyMessage): void;
  ask(query: AnyMessage): Promise<unknown>;
}

export class Subscriptions {
  readonly #options: SubscriptionsOptions;
  readonly #table: SubscriptionTable;
  readonly #buffers = new Set<SubscriptionBuffer>();
  /** Why a box refuses subscriptions, according to its latest hello, by link index. */
  readonly #refusals = new Map<number, string>();
  #timer: ClockTimer | undefined;

  constructor(options: SubscriptionsOptions) {
    this.#options = options;
    this.#table = new SubscriptionTable({
      agent: options.agent,
      send: (request, attempt) => this.#send(request, attempt),
      ask: (query, then) =>
        void options.ask(query).then(
          (result) => then({ result }),
          ({ code, message: why }) => then({ failure: { code, why } }),
        ),
    });
  }

  /** @throws {TypeError | RangeError} if an option is invalid. */
  open(options: AnySubscribeOptions & { readonly deadlineMs: number }): SubscriptionBuffer {
    const { signal, deadlineMs, bufferMax = 10_000 } = options;
    const { clock, links } = this.#options;
    const wanted = wantedIn(options);
    const topic = wanted === undefined ? topicIn(options) : null;
    if (!(bufferMax >= 1)) {
      throw new RangeError(`Cannot subscribe with bufferMax ${bufferMax}, expected at least 1`);
    }
    const abort = () => buffer.close();
    const late = () => buffer.hasStarted || buffer.fail(this.#timeoutError());
    const deadline = clock.startTimer(possibleMs(deadlineMs), late);
    const onEnd = () => {
      signal?.removeEventListener("abort", abort);
      deadline.stop();
      subscription.end();
      this.#forget(buffer);
    };
    // A subscription that can be resumed pauses, and so drops nothing.
    const buffer = new SubscriptionBuffer(
      wanted === undefined ? bufferMax : Infinity,
      onEnd,
      () => subscription.resume(),
    );
    this.#buffers.add(buffer);
    this.#timer ??= clock.startTimer(tickMs, () => this.#tick());
    const listener = this.#listenerOf(buffer, bufferMax);
    const subscription = wanted === undefined
      ? this.#table.listen(topic, listener)
      : this.#table.follow(wanted, listener);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) abort();
    if (links.absence !== undefined) this.failIfRefused();
    return buffer;
  }

  #listenerOf(buffer: SubscriptionBuffer, bufferMax: number): SubscriptionListener {
    return {
      started: () => buffer.start(),
      deliver: (event) => buffer.push(event),
      isFull: () => buffer.size >= bufferMax,
      failed: (why, code) =>
        buffer.fail(code === undefined ? this.#error(why) : new OperationError(true, why, code)),
    };
  }

  #forget(buffer: SubscriptionBuffer): void {
    this.#buffers.delete(buffer);
    if (this.#buffers.size > 0) return;
    this.#timer?.stop();
    this.#timer = undefined;
  }

  /** Handles a message from the agent. Returns whether it concerned subscriptions. */
  hear(message: AnyMessage): boolean {
    return this.#table.hear(message);
  }

  /** Called when a link is up. `subscribes` is from the hello of its box. */
  linked(place: number, subscribes: Json | undefined): void {
    const box = this.#options.links.all[place]?.address;
    if (subscribes === true) this.#refusals.delete(place);
    else this.#refusals.set(place, `${box} has no agent of that name that takes mail from clients`);
    this.#table.renew();
  }

  close(): void {
    for (const buffer of this.#buffers) buffer.close();
  }

  #tick(): void {
    // Restart the timer first, so that it is stopped if the last subscription ends below.
    this.#timer = this.#options.clock.startTimer(tickMs, () => this.#tick());
    this.#table.tick();
    this.failIfRefused();
  }

  /** Fails the subscriptions that have not started, if no box can take them. */
  failIfRefused(): void {
    const { absence, open } = this.#options.links;
    const refusals = this.#openRefusals();
    if (absence === undefined && refusals.length < open.length) return;
    this.#table.failWaiting(absence ?? refusals.join("; "));
  }

  #openRefusals(): string[] {
    return this.#options.links.open.flatMap(({ place }) => this.#refusals.get(place) ?? []);
  }

  /** Sends through the shard's link. Each retry uses the next link, since a box may be cut off. */
  #send(request: Subscribe, attempt: number): void {
    const { links, placeOf, send } = this.#options;
    const places = links.usableFrom(placeOf(request.shard) ?? 0)
      .filter((place) => !this.#refusals.has(place));
    const place = places[attempt % places.length];
    if (place !== undefined) send(place, request);
  }

  #timeoutError(): OperationError {
    const reasons = [...this.#options.links.problems, ...this.#openRefusals()];
    return this.#error(["there was no answer in time", ...reasons].join("; "), "timeout");
  }

  #error(why: string, code?: "timeout"): OperationError {
    return new OperationError(true, `Cannot subscribe to ${this.#options.agent}: ${why}`, code);
  }
}
