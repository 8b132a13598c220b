// The work that waits for one agent, because the box's time budget is spent or the agent's store is
// behind with flushing. Three kinds of work take turns: due timers, messages from callers (clients
// and gateways), and the others (messages from agents, and device events).
//
// Only messages wait for the store. That backpressure keeps unflushed changes from piling up.

import type { MailInput } from "../../messages/envelope.ts";
import { CallerQueues, overloadedEvent } from "./caller_queues.ts";
import type { Dispatcher, Hosted, QueuedInput } from "./dispatcher.ts";
import type { EffectRecorder } from "../handlers/effects.ts";
import { InputQueue } from "./input_queue.ts";
import { awaitsStore, isBlocked, isCaller, pressureOn, unwrap, wrapReply } from "./priority.ts";
import { Queue } from "../queue.ts";
import type { Timer } from "../timers.ts";
import type { HostOptions } from "../options.ts";
import { roughLength } from "../../data/lengths.ts";

type Kind = "timers" | "callers" | "others";

export class AgentBacklog {
  readonly agent: Hosted;
  readonly timers = new Queue<Timer>();
  readonly callers: CallerQueues<MailInput>;
  readonly others = new InputQueue<QueuedInput>();
  /** The kind of work that has the current turn, or had the last one. */
  #kind: Kind = "callers";
  #wereCallersLast = true;

  constructor(agent: Hosted, effects: EffectRecorder) {
    this.agent = agent;
    const { context: { self }, priority, overload } = agent;
    this.callers = new CallerQueues({
      reply: ({ envelope }, message) =>
        effects.mailAtOnce(self, envelope.from, wrapReply(priority, envelope, message)),
      isCongested({ envelope }) {
        const links = effects.budget?.backpressure;
        // An executor's answer returns through the proxy that forwarded the request, so the link to
        // that proxy counts too.
        return links !== undefined && (links.isCongested(unwrap(priority, envelope).from) ||
          (priority === "executor" && links.isCongested(envelope.from)));
      },
      hasSpentShare(caller) {
        const pressure = pressureOn(priority, agent.context.instance);
        return pressure !== undefined && agent.shares.isSpent(caller, pressure);
      },
      overloaded() {
        if (overload.set(effects.now)) effects.note(self, overloadedEvent);
      },
    });
  }

  get size(): number {
    return this.timers.size + this.callers.size + this.others.size;
  }

  /** Whether any work in this backlog can run now. */
  get isReady(): boolean {
    return this.timers.size > 0 || this.#hasOthers || this.#hasCallers;
  }

  /** Whether the queue that has the current turn holds more inputs. False in a turn of timers. */
  get hasMoreMail(): boolean {
    return this.#kind !== "timers" && this[this.#kind].size > 0;
  }

  get #hasOthers(): boolean {
    const { others, agent } = this;
    return others.size > 0 && (others.hasEvents || !awaitsStore(agent.context.instance));
  }

  get #hasCallers(): boolean {
    const { priority, context: { instance } } = this.agent;
    // Callers stay queued while the agent is being rebuilt. Delivering their messages would drop
    // them, and one throw must not empty the queues of all callers.
    return this.callers.size > 0 && this.callers.isReady && instance.status !== "faulted" &&
      !isBlocked(priority, instance);
  }

  /**
   * Queues an input. Returns false if it is dropped because its queue is full.
   *
   * @param othersMax The capacity of the queue for agents' messages and device events.
   */
  add(input: QueuedInput, options: HostOptions, now: number, othersMax: number): boolean {
    if (input.kind !== "mail") return this.others.add(input, undefined, othersMax);
    const mail = unwrap(this.agent.priority, input.envelope);
    return isCaller(mail.from, options)
      ? this.callers.add(input, mail.from, mail.message, now)
      : this.others.add(input, mail, othersMax);
  }

  /**
   * Picks the kind of work for a turn. Timers get every other turn, so that a flood of messages
   * cannot delay them for long. Callers and the others alternate in the remaining turns.
   */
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

  /** Removes and returns the next timer or input of the current turn. */
  next(now: number): Timer | QueuedInput | undefined {
    if (this.#kind === "timers") return this.timers.shift();
    if (this.#kind === "others") return this.others.shift(awaitsStore(this.agent.context.instance));
    return this.#hasCallers ? this.callers.shift(now, true) : undefined;
  }

  /** Delivers an input of the current turn, and charges its caller for what it writes under pressure. */
  deliver(input: QueuedInput, dispatcher: Dispatcher): void {
    const { priority, shares, context: { instance } } = this.agent;
    const before = this.#kind === "callers" ? pressureOn(priority, instance) : undefined;
    dispatcher.take(input);
    if (before === undefined || input.kind !== "mail") return;
    const records = (pressureOn(priority, instance)?.position ?? 0) - before.position;
    const { from, message } = unwrap(priority, input.envelope);
    if (records > 0) shares.charge(from, before, records, roughLength(message));
  }

  /** Removes all inputs, so that they can be queued for the instance that replaces the agent. */
  *drain(now: number): Generator<QueuedInput, void> {
    for (let input; (input = this.others.shift());) yield input;
    yield* this.callers.drain(now);
  }
}
