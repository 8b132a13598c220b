// One subscription of a scripted client: the events that its code has yet to take.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { StepError } from "../world/ambient.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { topicIn, wantedIn } from "../../core/messages/subscribing.ts";
import type {
  OpenSubscription,
  SubscriptionListener,
  SubscriptionTable,
} from "../../core/messages/subscription_table.ts";
import { copyJson } from "../../core/data/data.ts";

export class ScriptedInbox {
  readonly #agent: string;
  readonly #subscribe: (to: SubscriptionTable, listener: SubscriptionListener) => OpenSubscription;
  readonly #events: AnyMessage[] = [];
  #unsubscribe = (): void => {};
  #error: Error | undefined;

  /** @throws {TypeError | RangeError} if an option is invalid. */
  constructor(agent: string, options: object) {
    this.#agent = agent;
    const wanted = wantedIn(options);
    const topic = wanted === undefined ? topicIn(options) : null;
    this.#subscribe = (to, listener) =>
      wanted === undefined
        ? to.listen(topic, { ...listener, deliver: (event) => listener.deliver(copyJson(event)) })
        : to.follow(wanted, listener);
  }

  /** Whether {@linkcode take} must wait. */
  get isWaiting(): boolean {
    return this.#events.length === 0 && this.#error === undefined;
  }

  /** @param then Called once, when the subscription has started or failed. */
  open(subscriptions: SubscriptionTable, then: () => void): void {
    let isStarting = true;
    const started = () => {
      if (isStarting) then();
      isStarting = false;
    };
    this.#unsubscribe = this.#subscribe(subscriptions, {
      started,
      deliver: (event) => void this.#events.push(event),
      failed: (why, code) => {
        this.#error = new OperationError(true, `Cannot subscribe to ${this.#agent}: ${why}`, code);
        started();
      },
    }).end;
  }

  requireSound(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  take(): AnyMessage {
    if (this.#events.length === 0) this.requireSound();
    return this.#events.shift() as AnyMessage;
  }

  close(): void {
    this.#unsubscribe();
    this.#events.length = 0;
    this.#error = new StepError("it waits for an event of a subscription that it has closed");
  }
}
