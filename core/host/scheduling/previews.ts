// Shows an executor the messages that wait for it in the queue, before the first of them runs. It can
// then begin an exchange with other boxes, which goes on while this box runs the batch: see
// `SystemParts.preview`.

import type { Envelope } from "../../messages/envelope.ts";
import type { Queue } from "../queue.ts";
import type { Dispatcher, Hosted, Item } from "./dispatcher.ts";
import { inputTakesTurns, unwrap } from "./priority.ts";

export class Previews {
  readonly #queue: Queue<Item>;
  readonly #dispatcher: Dispatcher;
  /** The number of the last item that the latest preview has seen. */
  #last = 0;

  constructor(queue: Queue<Item>, dispatcher: Dispatcher) {
    this.#queue = queue;
    this.#dispatcher = dispatcher;
  }

  /**
   * Whether the next item is for an agent that takes previews, and begins a batch. No item is
   * previewed twice.
   */
  get isDue(): boolean {
    const queue = this.#queue;
    return queue.size > 1 && queue.shifted >= this.#last &&
      this.#receiverOf(queue.first) !== undefined;
  }

  /**
   * Gives each agent its preview of the queue, and delivers at once what it sends within the box.
   * Messages that follow from those join the queue as usual. Returns whether any was delivered.
   */
  show(): boolean {
    const queue = this.#queue;
    const { size } = queue;
    const last = this.#last = queue.shifted + size;
    const waiting = new Map<Hosted, Omit<Envelope, "to">[]>();
    for (const item of queue.from(0)) {
      const agent = this.#receiverOf(item);
      if (agent === undefined || item.kind !== "mail") continue;
      waiting.getOrInsertComputed(agent, () => []).push(unwrap(agent.priority, item.envelope));
    }
    for (const [{ context }, mail] of waiting) {
      this.#dispatcher.runHook(context, "preview", { mail, last });
    }
    const sent = queue.from(size);
    queue.truncate(size);
    for (const item of sent) this.#dispatcher.take(item);
    return sent.length > 0;
  }

  /** The agent that is to see this item in a preview, if any. */
  #receiverOf(item: Item | undefined): Hosted | undefined {
    if (item?.kind !== "mail") return undefined;
    const agent = this.#dispatcher.find(item.envelope.to);
    if (agent?.priority !== "executor" || !inputTakesTurns(agent.priority, item)) return undefined;
    return agent.context.instance.definition.system?.preview && agent;
  }
}
