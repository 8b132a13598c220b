// The subscriptions of an `AgentClient`. They share one subscriber (core/messages/subscriber.ts), to which this file adds a
// timer, and the choice of a box.

import type { AnyMessage } from "../core/contract/agent.ts";
import type { Json } from "../core/data/data.ts";
import { entityKeyOf, inexactKey, isInexactKey } from "../core/definitions/entities.ts";
import { describeRefusal, type Subscribe } from "../core/messages/events.ts";
import {
  hearAgent,
  newSubscriber,
  renewFeeds,
  subscribe,
  type SubscriberPorts,
  tickMs,
  tickSubscriber,
  type Topic,
  unsubscribe,
} from "../core/messages/subscriber.ts";
import type { Clock, ClockTimer } from "../transport/clock.ts";
import type { BoxLinks } from "./box_links.ts";
import { possibleMs } from "./durations.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { type SubscribeOptions, SubscriptionBuffer } from "./subscription.ts";

/** What subscriptions need of their client. */
export interface SubscriptionsOptions {
  readonly agent: string;
  readonly links: BoxLinks;
  readonly clock: Clock;
  /** The index of the link that a shard's questions go through. */
  placeOf(shard: number): number | undefined;
  send(place: number, message: AnyMessage): void;
}

/** The subscriptions of one topic. */
interface Readers {
  hasStarted: boolean;
  /** Each subscription's inbox, with the timer for its start deadline. */
  readonly inboxes: Map<SubscriptionBuffer, ClockTimer | undefined>;
}

export class Subscriptions {
  readonly #options: SubscriptionsOptions;
  // The session name only tells apart subscribers with the same id. A client's id is never reused,
  // so it can be empty.
  readonly #subscriber = newSubscriber("");
  readonly #topics = new Map<Topic, Readers>();
  /** Why a box refuses subscriptions, according to its latest hello, by link index. */
  readonly #refusals = new Map<number, string>();
  #timer: ClockTimer | undefined;
  readonly #ports: SubscriberPorts = {
    send: (request, attempt) => this.#send(request, attempt),
    started: (topic) => this.#start(topic),
    deliver: (topic, event) => {
      for (const inbox of this.#topics.get(topic)?.inboxes.keys() ?? []) inbox.push(event);
    },
    refused: (topic, why) => {
      const readers = this.#topics.get(topic);
      this.#topics.delete(topic);
      this.#fail(readers, describeRefusal(this.#options.agent, why));
    },
  };

  constructor(options: SubscriptionsOptions) {
    this.#options = options;
  }

  /** @throws {TypeError | RangeError} if an option is invalid. */
  open(options: SubscribeOptions & { readonly deadlineMs: number }): SubscriptionBuffer {
    const { key, signal, deadlineMs, bufferMax = 10_000 } = options;
    const topic = key === undefined ? null : entityKeyOf(key);
    if (topic === undefined) {
      throw new TypeError(
        `Cannot subscribe to key ${JSON.stringify(key)}, expected a string or a number`,
      );
    }
    if (isInexactKey(key)) throw new RangeError(`Cannot subscribe to key ${key}: ${inexactKey}`);
    if (!(bufferMax >= 1)) {
      throw new RangeError(`Cannot subscribe with bufferMax ${bufferMax}, expected at least 1`);
    }
    const abort = () => inbox.close();
    const inbox: SubscriptionBuffer = new SubscriptionBuffer(bufferMax, () => {
      signal?.removeEventListener("abort", abort);
      this.#leave(topic, readers, inbox);
    });
    const known = this.#topics.get(topic);
    const readers: Readers = known ?? { hasStarted: false, inboxes: new Map() };
    const { clock } = this.#options;
    const late = () => inbox.fail(this.#timeoutError());
    const deadline = readers.hasStarted
      ? undefined
      : clock.startTimer(possibleMs(deadlineMs), late);
    readers.inboxes.set(inbox, deadline);
    if (readers.hasStarted) inbox.start();
    if (known === undefined) {
      this.#topics.set(topic, readers);
      this.#timer ??= clock.startTimer(tickMs, () => this.#tick());
      subscribe(this.#subscriber, topic, this.#ports);
    }
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) abort();
    if (this.#options.links.absence !== undefined) this.failIfRefused();
    return inbox;
  }

  /** Handles a message from the agent. Returns whether it concerned subscriptions. */
  hear(message: AnyMessage): boolean {
    return hearAgent(this.#subscriber, message, this.#ports);
  }

  /** Called when a link is up. `subscribes` is from the hello of its box. */
  linked(place: number, subscribes: Json | undefined): void {
    const box = this.#options.links.all[place]?.address;
    if (subscribes === true) this.#refusals.delete(place);
    else this.#refusals.set(place, `${box} has no agent of that name that takes mail from clients`);
    renewFeeds(this.#subscriber, this.#ports);
  }

  close(): void {
    for (const { inboxes } of this.#topics.values()) {
      for (const each of inboxes.keys()) each.close();
    }
  }

  #tick(): void {
    // Restart the timer first, so that it is stopped if the last subscription ends below.
    this.#timer = this.#options.clock.startTimer(tickMs, () => this.#tick());
    tickSubscriber(this.#subscriber, this.#ports);
    this.failIfRefused();
  }

  /** Fails the subscriptions that have not started, if no box can take them. */
  failIfRefused(): void {
    const { absence, open } = this.#options.links;
    const refusals = this.#openRefusals();
    if (absence === undefined && refusals.length < open.length) return;
    const why = absence ?? refusals.join("; ");
    for (const readers of this.#topics.values()) if (!readers.hasStarted) this.#fail(readers, why);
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

  #start(topic: Topic): void {
    const readers = this.#topics.get(topic);
    if (readers === undefined) return;
    readers.hasStarted = true;
    for (const [inbox, deadline] of readers.inboxes) {
      deadline?.stop();
      inbox.start();
    }
  }

  #leave(topic: Topic, { inboxes }: Readers, inbox: SubscriptionBuffer): void {
    inboxes.get(inbox)?.stop();
    inboxes.delete(inbox);
    if (inboxes.size > 0) return;
    if (this.#topics.delete(topic)) unsubscribe(this.#subscriber, topic, this.#ports);
    if (this.#topics.size > 0) return;
    this.#timer?.stop();
    this.#timer = undefined;
  }

  #fail(readers: Readers | undefined, why: string): void {
    for (const inbox of readers?.inboxes.keys() ?? []) inbox.fail(this.#error(why));
  }

  #timeoutError(): OperationError {
    const reasons = [...this.#options.links.problems, ...this.#openRefusals()];
    return this.#error(["there was no answer in time", ...reasons].join("; "), "timeout");
  }

  #error(why: string, code?: "timeout"): OperationError {
    return new OperationError(true, `Cannot subscribe to ${this.#options.agent}: ${why}`, code);
  }
}
