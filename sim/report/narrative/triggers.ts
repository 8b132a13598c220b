// Finds the event of the world that has triggered a step. The time does not tell: a box first takes
// all that arrives at one moment, and then runs the handlers.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { WorldEvent } from "../../world/event.ts";
import type { Log } from "./log.ts";
import type { TracedCall } from "./traced.ts";

export class Triggers {
  readonly #log: Log;
  /** The messages and results that have arrived at this moment, and that no step has taken yet. */
  #arrivals: { readonly event: WorldEvent; readonly index: number }[] = [];

  constructor(log: Log) {
    this.#log = log;
    log.world.observe((event) => {
      if (event.atUs !== this.#arrivals[0]?.event.atUs) this.#arrivals = [];
      if (event.kind === "input" || (event.kind === "mail" && event.fate === "delivered")) {
        this.#arrivals.push({ event, index: log.latestEvent });
      }
    });
  }

  /**
   * The index of the event that has brought a handler its message or result. Timers and messages
   * within a box have no events of their own, and get the latest one.
   */
  take(call: TracedCall): number {
    const at = this.#arrivals.findIndex(({ event }) =>
      event.atUs === this.#log.world.nowUs && this.#brings(event, call)
    );
    const [arrival] = at < 0 ? [] : this.#arrivals.splice(at, 1);
    return arrival?.index ?? this.#log.latestEvent;
  }

  #brings(event: WorldEvent, { part, args, ctx }: TracedCall): boolean {
    if (event.kind === "input") {
      const { device, event: told } = event.event;
      return part === "onResult" && device === "activity" && "id" in told &&
        told.id === ctx.scope?.work?.[0];
    }
    if (event.kind !== "mail" || !["on", "onAnswer", "onAnswered"].includes(part)) return false;
    const own = this.#log.whole.ownMail(event.envelope, "crossings");
    if (own?.to !== ctx.self || own.from !== ctx.from) return false;
    const [message] = [args[1]].flat() as AnyMessage[];
    const { keyedBy = "type" } = ctx.instance.definition;
    return ["type", keyedBy].every((field) => own.message[field] === message?.[field]);
  }
}
