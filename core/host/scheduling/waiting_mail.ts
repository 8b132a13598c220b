// Mail for agents whose stores are behind. It waits, in order, so that their changes cannot pile up in memory.

import type { Envelope } from "../../messages/envelope.ts";
import type { AgentInstance } from "../handlers/instance.ts";
import { Queue } from "../queue.ts";

/** How many messages may wait for the store of one agent. */
export const waitingMailMax = 10_000;

export interface Mail {
  readonly envelope: Envelope;
  /** The agent of this box that it comes from. */
  readonly sender: AgentInstance | undefined;
}

export class WaitingMail {
  readonly #queues = new Map<AgentInstance, Queue<Mail>>();

  get size(): number {
    let size = 0;
    for (const queue of this.#queues.values()) size += queue.size;
    return size;
  }

  /** Whether {@linkcode next} has anything. */
  get isReady(): boolean {
    return this.#queues.size > 0 && this.#queues.keys().some(({ data }) => !data?.isBehind);
  }

  mustWait(instance: AgentInstance): boolean {
    return instance.data?.isBehind === true || this.#queues.has(instance);
  }

  /** Returns false if there is no room. */
  add(instance: AgentInstance, mail: Mail): boolean {
    const queue = this.#queues.getOrInsertComputed(instance, () => new Queue());
    if (queue.size >= waitingMailMax) return false;
    queue.push(mail);
    return true;
  }

  /** The oldest mail for an agent whose store has caught up. */
  next(): Mail | undefined {
    if (this.#queues.size === 0) return undefined;
    for (const [instance, queue] of this.#queues) {
      if (instance.data?.isBehind) continue;
      if (queue.size === 1) this.#queues.delete(instance);
      return queue.shift();
    }
  }
}
