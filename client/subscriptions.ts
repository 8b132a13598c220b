// The subscriptions of an `AgentClient`. They share one subscriber (core/messages/subscriber.ts), to which this file adds a
// timer, and the choice of a box.

import type { AnyMessage } from "../core/contract/agent.ts";
import type { Json } from "../core/data/data.ts";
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
import { type AnySubscribeOptions, SubscriptionBuffer } from "./subscription.ts";
import { ChangeSubscriptions } from "./change_subscriptions.ts";
import { topicIn, wantedIn } from "../core/messages/subscribing.ts";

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

/** The subscriptions of one topic. */
interface Readers {
  hasStarted: boolean;
  /** Whether a subscription that can be resumed needs the topic. */
  isFollowed: boolean;
  readonly inboxes: Set<SubscriptionBuffer>;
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
      if (this.#changes.hear(topic, event)) return;
      for (const inbox of this.#topics.get(topic)?.inboxes ?? []) inbox.push(event);
    },
    refused: (topic, why) => {
      const readers = this.#topics.get(topic);
      this.#topics.delete(topic);
      this.#fail(topic, readers, describeRefusal(this.#options.agent, why));
    },
  };

  readonly #changes = new ChangeSubscriptions({
    ask: (query) => this.#options.ask(query),
    want: (key) => Object.assign(this.#readersOf(key), { isFollowed: true }).hasStarted,
    unwant: (key) => {
      const readers = this.#topics.get(key);
      if (readers !== undefined) readers.isFollowed = false;
      this.#release(key, readers);
    },
  });

  constructor(options: SubscriptionsOptions) {
    this.#options = options;
  }

  /** @throws {TypeError | RangeError} if an option is invalid. */
  open(options: AnySubscribeOptions & { readonly deadlineMs: number }): SubscriptionBuffer {
    const { signal, deadlineMs, bufferMax = 10_000 } = options;
    const wanted = wantedIn(options);
    const topic = wanted === undefined ? topicIn(options) : null;
    if (!(bufferMax >= 1)) {
      throw new RangeError(`Cannot subscribe with bufferMax ${bufferMax}, expected at least 1`);
    }
    const abort = () => inbox.close();
    const late = () => inbox.hasStarted || inbox.fail(this.#timeoutError());
    const deadline = this.#options.clock.startTimer(possibleMs(deadlineMs), late);
    const onEnd = () => {
      signal?.removeEventListener("abort", abort);
      deadline.stop();
    };
    const inbox = wanted === undefined
      ? this.#openPlain(topic, bufferMax, onEnd)
      : this.#changes.open(wanted, bufferMax, onEnd);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) abort();
    if (this.#options.links.absence !== undefined) this.failIfRefused();
    return inbox;
  }

  #openPlain(topic: Topic, bufferMax: number, onEnd: () => void): SubscriptionBuffer {
    const readers = this.#readersOf(topic);
    const inbox = new SubscriptionBuffer(bufferMax, () => {
      onEnd();
      readers.inboxes.delete(inbox);
      this.#release(topic, readers);
    });
    readers.inboxes.add(inbox);
    if (readers.hasStarted) inbox.start();
    return inbox;
  }

  /** Subscribes to a topic, unless that was done. */
  #readersOf(topic: Topic): Readers {
    const known = this.#topics.get(topic);
    if (known !== undefined) return known;
    const readers: Readers = { hasStarted: false, isFollowed: false, inboxes: new Set() };
    this.#topics.set(topic, readers);
    this.#timer ??= this.#options.clock.startTimer(tickMs, () => this.#tick());
    subscribe(this.#subscriber, topic, this.#ports);
    return readers;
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
    for (const [topic, { inboxes }] of this.#topics) {
      for (const each of [...inboxes, ...this.#changes.buffersOf(topic)]) each.close();
    }
  }

  #tick(): void {
    // Restart the timer first, so that it is stopped if the last subscription ends below.
    this.#timer = this.#options.clock.startTimer(tickMs, () => this.#tick());
    tickSubscriber(this.#subscriber, this.#ports);
    this.#changes.tick();
    this.failIfRefused();
  }

  /** Fails the subscriptions that have not started, if no box can take them. */
  failIfRefused(): void {
    const { absence, open } = this.#options.links;
    const refusals = this.#openRefusals();
    if (absence === undefined && refusals.length < open.length) return;
    const why = absence ?? refusals.join("; ");
    for (const [topic, readers] of this.#topics) {
      if (!readers.hasStarted) this.#fail(topic, readers, why);
    }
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
    for (const inbox of readers.inboxes) inbox.start();
    this.#changes.noteLive(topic);
  }

  /** Ends the subscription to a topic that nothing needs any more. */
  #release(topic: Topic, readers: Readers | undefined): void {
    if (readers !== undefined && (readers.inboxes.size > 0 || readers.isFollowed)) return;
    if (this.#topics.delete(topic)) unsubscribe(this.#subscriber, topic, this.#ports);
    if (this.#topics.size > 0) return;
    this.#timer?.stop();
    this.#timer = undefined;
  }

  #fail(topic: Topic, readers: Readers | undefined, why: string): void {
    const inboxes = [...readers?.inboxes ?? [], ...this.#changes.buffersOf(topic)];
    for (const inbox of inboxes) inbox.fail(this.#error(why));
  }

  #timeoutError(): OperationError {
    const reasons = [...this.#options.links.problems, ...this.#openRefusals()];
    return this.#error(["there was no answer in time", ...reasons].join("; "), "timeout");
  }

  #error(why: string, code?: "timeout"): OperationError {
    return new OperationError(true, `Cannot subscribe to ${this.#options.agent}: ${why}`, code);
  }
}
