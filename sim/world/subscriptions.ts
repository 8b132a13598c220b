// The subscriptions of a simulated world to one agent. They run on the subscriber and the follower
// that real clients and gateways use, and send through the world's operator.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { copyJson } from "../../core/data/data.ts";
import type { ChangesResult } from "../../core/messages/changes.ts";
import { describeRefusal } from "../../core/messages/events.ts";
import {
  addReader,
  type ChangeFollower,
  type FollowerPorts,
  hearEvent,
  noteLive,
  type OpenQuery,
  type ReaderGroup,
  removeReader,
  takeChanges,
  takeFailure,
  tickFollower,
  type Wanted,
} from "../../core/messages/follower.ts";
import { resultType } from "../../core/messages/inspection.ts";
import { withRowValue } from "../../core/messages/list_calls.ts";
import {
  hearAgent,
  newSubscriber,
  subscribe,
  type SubscriberPorts,
  tickMs,
  tickSubscriber,
  type Topic,
} from "../../core/messages/subscriber.ts";

/** The receiver of one subscription. */
export interface SubscriptionListener {
  started(): void;
  deliver(event: AnyMessage): void;
  failed(why: string, code?: "invalid" | "forbidden"): void;
}

/** How subscriptions reach their agent, and the world's clock. */
export interface SubscriptionRoute {
  readonly agent: string;
  /** Sends once, through the box whose turn it is. */
  send(message: AnyMessage, turn: number): void;
  /** Repeats a question until it has a result or a failure. */
  ask(question: AnyMessage, then: (answer: AnyMessage) => void): void;
  after(ms: number, act: () => void): void;
}

/** The plain subscriptions of a topic. A topic stays subscribed until the run ends. */
interface Audience {
  hasStarted: boolean;
  readonly listeners: Set<SubscriptionListener>;
}

export class SimulatedSubscriptions {
  readonly #route: SubscriptionRoute;
  readonly #subscriber = newSubscriber("");
  readonly #follower: ChangeFollower<SubscriptionListener> = new Map();
  readonly #audiences = new Map<Topic, Audience>();
  /** The round of each group whose query is being repeated. */
  readonly #asking = new Map<ReaderGroup<SubscriptionListener>, number>();
  #turn = 0;

  readonly #subscriberPorts: SubscriberPorts = {
    send: (wish, attempt) => this.#route.send(wish, attempt > 0 ? ++this.#turn : this.#turn),
    started: (topic) => {
      const audience = Object.assign(this.#audienceOf(topic), { hasStarted: true });
      for (const listener of audience.listeners) listener.started();
      noteLive(this.#follower, topic, this.#followerPorts);
    },
    deliver: (topic, event) => {
      if (hearEvent(this.#follower, topic, event, this.#followerPorts)) return;
      for (const listener of this.#audienceOf(topic).listeners) listener.deliver(copyJson(event));
    },
    refused: (topic, refusal) => {
      const why = describeRefusal(this.#route.agent, refusal);
      const readers = [...topic === null ? [] : this.#follower.get(topic)?.readers ?? []];
      for (const reader of readers) removeReader(this.#follower, reader, this.#followerPorts);
      const { listeners } = this.#audienceOf(topic);
      this.#audiences.delete(topic);
      for (const each of [...listeners, ...readers.map(({ owner }) => owner)]) each.failed(why);
    },
  };

  readonly #followerPorts: FollowerPorts<SubscriptionListener> = {
    want: (key) => this.#audienceOf(key).hasStarted,
    unwant() {},
    ask: (open) => this.#ask(open),
    started: (listener) => listener.started(),
    deliver(listener, events) {
      for (const event of events) listener.deliver(withRowValue(copyJson(event)) as AnyMessage);
      return true;
    },
    failed: (listener, why, code) => listener.failed(why, code),
  };

  constructor(route: SubscriptionRoute) {
    this.#route = route;
    route.after(tickMs, () => this.#tick());
  }

  /** Subscribes to the events of a topic. Returns a function that ends the subscription. */
  listen(topic: Topic, listener: SubscriptionListener): () => void {
    const { listeners, hasStarted } = this.#audienceOf(topic);
    listeners.add(listener);
    if (hasStarted) listener.started();
    return () => void listeners.delete(listener);
  }

  /** As {@linkcode listen}, for a subscription that can be resumed. */
  follow(wanted: Wanted, listener: SubscriptionListener): () => void {
    const reader = addReader(this.#follower, listener, wanted, this.#followerPorts);
    return () => removeReader(this.#follower, reader, this.#followerPorts);
  }

  hear(mail: AnyMessage): void {
    hearAgent(this.#subscriber, mail, this.#subscriberPorts);
  }

  #audienceOf(topic: Topic): Audience {
    return this.#audiences.getOrInsertComputed(topic, () => {
      subscribe(this.#subscriber, topic, this.#subscriberPorts);
      return { hasStarted: false, listeners: new Set() };
    });
  }

  #tick(): void {
    tickSubscriber(this.#subscriber, this.#subscriberPorts);
    tickFollower(this.#follower, this.#followerPorts);
    this.#route.after(tickMs, () => this.#tick());
  }

  #ask(open: OpenQuery<SubscriptionListener>): void {
    const { group, round } = open;
    if (this.#asking.get(group) === round) return;
    this.#asking.set(group, round);
    this.#route.ask({ ...group.query, type: "ovid.changes" }, (answer) => {
      this.#asking.delete(group);
      const ports = this.#followerPorts;
      if (answer.type !== resultType) return takeFailure(this.#follower, open, answer, ports);
      takeChanges(this.#follower, open, answer as AnyMessage & ChangesResult, ports);
    });
  }
}
