// All subscriptions of one client to one agent, for real clients and the simulator. They share one subscriber
// (subscriber.ts), and those that can be resumed share one follower (follower.ts).

import type { AnyMessage } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import type { ChangesResult } from "./changes.ts";
import { describeRefusal } from "./events.ts";
import {
  addReader,
  type ChangeFollower,
  type FollowerPorts,
  hearEvent,
  noteLive,
  type OpenQuery,
  type ReaderGroup,
  removeReader,
  resumeReader,
  takeChanges,
  takeFailure,
  tickFollower,
  type Wanted,
} from "./follower.ts";
import { withRowValue } from "./list_calls.ts";
import {
  hearAgent,
  newSubscriber,
  renewFeeds,
  subscribe,
  type SubscriberPorts,
  tickSubscriber,
  type Topic,
  unsubscribe,
} from "./subscriber.ts";

/** The receiver of one subscription. */
export interface SubscriptionListener {
  started(): void;
  deliver(event: AnyMessage): void;
  /** Whether a subscription that can be resumed should pause; default: never. */
  isFull?(): boolean;
  /** The subscription is over. `code` is set if the agent has refused a query. */
  failed(why: string, code?: "invalid" | "forbidden"): void;
}

export type QueryOutcome = { readonly result: unknown } | { readonly failure: unknown };

/** How subscriptions reach their agent. */
export interface SubscriptionRoute extends Pick<SubscriberPorts, "send"> {
  readonly agent: string;
  /** Repeats a query until it has an outcome. */
  ask(query: AnyMessage, then: (outcome: QueryOutcome) => void): void;
}

/** One subscription in its table. */
export interface OpenSubscription {
  /** Goes on after a pause. */
  resume(): void;
  end(): void;
}

/** The non-resumable subscriptions to one topic. The follower has the resumable ones. */
interface Audience {
  hasStarted: boolean;
  readonly listeners: Set<SubscriptionListener>;
}

export class SubscriptionTable {
  readonly #route: SubscriptionRoute;
  // The session name only tells apart subscribers with the same id. A client's id is never reused,
  // so it can be empty.
  readonly #subscriber = newSubscriber("");
  readonly #follower: ChangeFollower<SubscriptionListener> = new Map();
  readonly #audiences = new Map<Topic, Audience>();
  /** The round of each group whose query the route is still repeating. */
  readonly #asking = new Map<ReaderGroup<SubscriptionListener>, number>();

  readonly #subscriberPorts: SubscriberPorts = {
    send: (request, attempt) => this.#route.send(request, attempt),
    started: (topic) => {
      const audience = this.#audiences.get(topic);
      if (audience === undefined) return;
      audience.hasStarted = true;
      for (const listener of audience.listeners) listener.started();
      noteLive(this.#follower, topic, this.#followerPorts);
    },
    deliver: (topic, event) => {
      if (hearEvent(this.#follower, topic, event, this.#followerPorts)) return;
      for (const listener of this.#audiences.get(topic)?.listeners ?? []) listener.deliver(event);
    },
    refused: (topic, refusal) => this.#fail(topic, describeRefusal(this.#route.agent, refusal)),
  };

  readonly #followerPorts: FollowerPorts<SubscriptionListener> = {
    want: (key) => this.#audienceOf(key).hasStarted,
    unwant: (key) => this.#release(key),
    ask: (open) => this.#ask(open),
    started: (listener) => listener.started(),
    deliver(listener, events) {
      // Readers share the events, and each may change its own.
      for (const event of events) listener.deliver(withRowValue(copyJson(event)) as AnyMessage);
      return listener.isFull?.() !== true;
    },
    failed: (listener, why, code) => listener.failed(why, code),
  };

  constructor(route: SubscriptionRoute) {
    this.#route = route;
  }

  /** Subscribes to the events of a topic. Its listeners get the same objects. */
  listen(topic: Topic, listener: SubscriptionListener): OpenSubscription {
    const { listeners, hasStarted } = this.#audienceOf(topic);
    listeners.add(listener);
    if (hasStarted) listener.started();
    return {
      resume() {},
      end: () => void (listeners.delete(listener) && this.#release(topic)),
    };
  }

  /** Opens a subscription that can be resumed. */
  follow(wanted: Wanted, listener: SubscriptionListener): OpenSubscription {
    const reader = addReader(this.#follower, listener, wanted, this.#followerPorts);
    return {
      resume: () => resumeReader(this.#follower, reader, this.#followerPorts),
      end: () => removeReader(this.#follower, reader, this.#followerPorts),
    };
  }

  /** Handles a message from the agent. Returns whether it concerned subscriptions. */
  hear(message: AnyMessage): boolean {
    return hearAgent(this.#subscriber, message, this.#subscriberPorts);
  }

  /** Call this each `tickMs` (subscriber.ts). */
  tick(): void {
    tickSubscriber(this.#subscriber, this.#subscriberPorts);
    tickFollower(this.#follower, this.#followerPorts);
  }

  /** Call this when a link has come up. */
  renew(): void {
    renewFeeds(this.#subscriber, this.#subscriberPorts);
  }

  /** Fails the subscriptions whose topics have not started. */
  failWaiting(why: string): void {
    for (const [topic, { hasStarted }] of this.#audiences) if (!hasStarted) this.#fail(topic, why);
  }

  #audienceOf(topic: Topic): Audience {
    const isNew = !this.#audiences.has(topic);
    const audience = this.#audiences.getOrInsert(topic, {
      hasStarted: false,
      listeners: new Set(),
    });
    if (isNew) subscribe(this.#subscriber, topic, this.#subscriberPorts);
    return audience;
  }

  /** Unsubscribes from a topic, if nothing needs it any more. */
  #release(topic: Topic): void {
    const isFollowed = topic !== null && this.#follower.has(topic);
    if (isFollowed || this.#audiences.get(topic)?.listeners.size !== 0) return;
    this.#audiences.delete(topic);
    unsubscribe(this.#subscriber, topic, this.#subscriberPorts);
  }

  #fail(topic: Topic, why: string): void {
    const listeners = this.#audiences.get(topic)?.listeners;
    const readers = [...topic === null ? [] : this.#follower.get(topic)?.readers ?? []];
    const failed = [...listeners ?? [], ...readers.map(({ owner }) => owner)];
    listeners?.clear();
    for (const reader of readers) removeReader(this.#follower, reader, this.#followerPorts);
    this.#release(topic);
    for (const listener of failed) listener.failed(why);
  }

  #ask(open: OpenQuery<SubscriptionListener>): void {
    const { group, round } = open;
    if (this.#asking.get(group) === round) return;
    this.#asking.set(group, round);
    this.#route.ask({ ...group.query, type: "ovid.changes" }, (outcome) => {
      this.#asking.delete(group);
      const ports = this.#followerPorts;
      if ("failure" in outcome) takeFailure(this.#follower, open, outcome.failure, ports);
      else takeChanges(this.#follower, open, outcome.result as ChangesResult, ports);
    });
  }
}
