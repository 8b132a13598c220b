// Mail that reaches no handler. It is counted and noted, and the sender of a request is told.

import type { Json } from "../data/data.ts";
import type { Envelope } from "../envelope.ts";
import { failureType } from "../failure.ts";
import type { AgentId } from "../id.ts";
import { optionsOf, receiptType, requestTagOf } from "../tags.ts";
import type { Effects, HostCounters } from "./effects.ts";
import type { AgentInstance, Intake } from "./instance.ts";
import { failureTo } from "./requests.ts";

/** How many dropped messages share a note. */
const overflowsPerNote = 1000;

export class Refusals {
  readonly #effects: Effects;
  readonly #counters: HostCounters;

  constructor(effects: Effects, counters: HostCounters) {
    this.#effects = effects;
    this.#counters = counters;
  }

  /** The full check, for a message that the quick check did not accept. Returns whether it is refused. */
  refuses(instance: AgentInstance, intake: Intake, { from, to, message }: Envelope): boolean {
    const why = instance.validateMessage(intake, message);
    if (why === undefined) return false;
    this.#refuse(to, "mail.invalid", { from, type: message.type, why });
    const tag = requestTagOf(message);
    if (tag === undefined) return true;
    const failure = failureTo({ number: tag[0], shard: optionsOf(tag)?.shard }, why, {
      code: "invalid",
    });
    this.#effects.mail(instance.entry.id, from, failure, undefined);
    return true;
  }

  wrongType(instance: AgentInstance, { from, message: { type } }: Envelope): void {
    if (type === failureType || type === receiptType) return;
    const want = Object.keys(instance.definition.on);
    this.#refuse(instance.entry.id, "mail.refused", { from, type, want });
  }

  /** @param isHere Whether the box has the receiver, which does not run. */
  undeliverable({ from, to, message: { type } }: Envelope, isHere: boolean): void {
    if (isHere) return this.#refuse(to, "mail.undeliverable", { from, type });
    this.#counters.unknown++;
    this.#effects.note(undefined, "mail.unknown", { from, to, type });
  }

  /** Too much waits for an agent, or for the whole box. */
  overflow(agent: AgentId | undefined): void {
    if (this.#counters.overflowed++ % overflowsPerNote === 0) {
      this.#effects.note(agent, "mail.overflow");
    }
  }

  #refuse(to: AgentId, event: string, detail: Json): void {
    this.#counters.refused++;
    this.#effects.note(to, event, detail);
  }
}
