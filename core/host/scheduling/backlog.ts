// The work that waits for one agent, because its box is out of time or its store is behind. It is of three kinds, which
// take turns: due timers, the mail of callers, and the rest, which is the mail of agents and the events of devices.
// Only mail waits for the store, so that the agent's changes cannot pile up in memory.

import type { Grid } from "../../grid/grid.ts";
import type { MailInput } from "../../messages/envelope.ts";
import { CallerQueues, overloadedEvent } from "./caller_queues.ts";
import type { Hosted, QueuedInput } from "./dispatcher.ts";
import type { Effects } from "../handlers/effects.ts";
import { InputQueue } from "./input_queue.ts";
import { awaitsStore, isBlocked, isCaller, unwrap, wrapReply } from "./priority.ts";
import { Queue } from "../queue.ts";
import type { Timer } from "../timers.ts";

type Kind = "timers" | "callers" | "others";

export class Backlog {
  readonly agent: Hosted;
  readonly timers = new Queue<Timer>();
  readonly callers: CallerQueues<MailInput>;
  readonly others = new InputQueue<QueuedInput>();
  /** The kind of the current or last turn, and whether callers have had one since the others. */
  #kind: Kind = "callers";
  #wereCallersLast = true;

  constructor(agent: Hosted, effects: Effects) {
    this.agent = agent;
    const { context: { self }, priority, overload } = agent;
    this.callers = new CallerQueues({
      reply: ({ envelope }, message) =>
        effects.mailAtOnce(self, envelope.from, wrapReply(priority, envelope, message)),
      isCongested({ envelope }) {
        const links = effects.budget?.backpressure;
        // An answer goes back through the proxy that the request came by.
        return links !== undefined && (links.isCongested(unwrap(priority, envelope).from) ||
          (priority === "executor" && links.isCongested(envelope.from)));
      },
      overloaded() {
        if (overload.set(effects.now)) effects.note(self, overloadedEvent);
      },
    });
  }

  get size(): number {
    return this.timers.size + this.callers.size + this.others.size;
  }

  /** Whether any of its work can run. */
  get isReady(): boolean {
    return this.timers.size > 0 || this.#hasOthers || this.#hasCallers;
  }

  /** Whether the current turn has further mail. */
  get hasMoreMail(): boolean {
    return this.#kind !== "timers" && this[this.#kind].size > 0;
  }

  get #hasOthers(): boolean {
    const { others, agent } = this;
    return others.size > 0 && (others.hasEvents || !awaitsStore(agent.context.instance));
  }

  get #hasCallers(): boolean {
    const { priority, context: { instance } } = this.agent;
    // Mail for an agent that is being rebuilt is dropped, and one throw must not cost all callers their places.
    return this.callers.size > 0 && this.callers.isReady && instance.status !== "faulted" &&
      !isBlocked(priority, instance);
  }

  /** Returns false if there is no room. `othersMax` is the room for what comes from agents and devices. */
  add(input: QueuedInput, grid: Grid, now: number, othersMax: number): boolean {
    if (input.kind !== "mail") return this.others.add(input, undefined, othersMax);
    const mail = unwrap(this.agent.priority, input.envelope);
    return isCaller(mail.from, grid)
      ? this.callers.add(input, mail.from, mail.message, now)
      : this.others.add(input, mail, othersMax);
  }

  /** Picks the kind of work for a turn. Timers get every other one, so that a few are never far behind the mail. */
  beginTurn(): void {
    const hasCallers = this.#hasCallers;
    const hasOthers = this.#hasOthers;
    if (this.timers.size > 0 && (this.#kind !== "timers" || !(hasCallers || hasOthers))) {
      this.#kind = "timers";
      return;
    }
    this.#wereCallersLast = hasCallers && !(hasOthers && this.#wereCallersLast);
    this.#kind = this.#wereCallersLast ? "callers" : "others";
  }

  /** The next work of the current turn. */
  next(now: number): Timer | QueuedInput | undefined {
    if (this.#kind === "timers") return this.timers.shift();
    if (this.#kind === "others") return this.others.shift(awaitsStore(this.agent.context.instance));
    return this.#hasCallers ? this.callers.shift(now, true) : undefined;
  }

  /** Takes out all inputs, for the agent's successor. */
  *drain(now: number): Generator<QueuedInput, void> {
    for (let input; (input = this.others.shift());) yield input;
    yield* this.callers.drain(now);
  }
}
