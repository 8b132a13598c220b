// The subscriptions of an `AgentClient` that can be resumed: to rows, and to what activities emit. They share one follower
// (core/messages/follower.ts). A slow loop pauses its reader, so it misses nothing, and holds bounded memory.

import type { AnyMessage } from "../core/contract/agent.ts";
import type { ChangesResult } from "../core/messages/changes.ts";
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
} from "../core/messages/follower.ts";
import { withRowValue } from "../core/messages/list_calls.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import type { Topic } from "../core/messages/subscriber.ts";
import { SubscriptionBuffer } from "./subscription.ts";
import { copyJson } from "../core/data/data.ts";

export interface ChangeSubscriptionsOptions extends Pick<FollowerPorts<never>, "want" | "unwant"> {
  /** Repeats a query until it is answered or late. */
  ask(query: AnyMessage): Promise<unknown>;
}

interface Inbox {
  readonly buffer: SubscriptionBuffer;
  readonly bufferMax: number;
}

export class ChangeSubscriptions {
  readonly #options: ChangeSubscriptionsOptions;
  readonly #follower: ChangeFollower<Inbox> = new Map();
  /** The round of each group whose query the client is still repeating. */
  readonly #asking = new Map<ReaderGroup<Inbox>, number>();
  readonly #ports: FollowerPorts<Inbox>;

  constructor(options: ChangeSubscriptionsOptions) {
    this.#options = options;
    this.#ports = {
      want: options.want,
      unwant: options.unwant,
      ask: (open) => void this.#ask(open),
      started: ({ buffer }) => buffer.start(),
      deliver({ buffer, bufferMax }, events) {
        // Readers share the events, and a loop may change its own.
        for (const event of events) buffer.push(withRowValue(copyJson(event)) as AnyMessage);
        return buffer.size < bufferMax;
      },
      failed: ({ buffer }, why, code) => buffer.fail(new OperationError(true, why, code)),
    };
  }

  /** @param onEnd Called once the subscription is over. */
  open(wanted: Wanted, bufferMax: number, onEnd: () => void): SubscriptionBuffer {
    const buffer = new SubscriptionBuffer(
      Infinity,
      () => {
        removeReader(this.#follower, reader, this.#ports);
        onEnd();
      },
      () => resumeReader(this.#follower, reader, this.#ports),
    );
    const reader = addReader(this.#follower, { buffer, bufferMax }, wanted, this.#ports);
    return buffer;
  }

  /** The subscriptions that follow a topic. */
  buffersOf(topic: Topic): SubscriptionBuffer[] {
    const readers = topic === null ? undefined : this.#follower.get(topic)?.readers;
    return Array.from(readers ?? [], ({ owner }) => owner.buffer);
  }

  noteLive(topic: Topic): void {
    noteLive(this.#follower, topic, this.#ports);
  }

  /** Returns whether an event is only for these subscriptions. */
  hear(topic: Topic, event: AnyMessage): boolean {
    return hearEvent(this.#follower, topic, event, this.#ports);
  }

  tick(): void {
    tickFollower(this.#follower, this.#ports);
  }

  async #ask(open: OpenQuery<Inbox>): Promise<void> {
    const { group, round } = open;
    if (this.#asking.get(group) === round) return;
    this.#asking.set(group, round);
    const outcome = await this.#options.ask({ ...group.query, type: "ovid.changes" })
      .then((result) => ({ result }), (error) => ({ error }));
    this.#asking.delete(group);
    if ("result" in outcome) {
      takeChanges(this.#follower, open, outcome.result as ChangesResult, this.#ports);
    } else {
      const { code, message: why } = outcome.error;
      takeFailure(this.#follower, open, { code, why }, this.#ports);
    }
  }
}
