// Mail that reaches no handler. It is counted and noted, and a client or the sender of a request is told.

import type { Json } from "../../data/data.ts";
import type { Envelope } from "../../messages/envelope.ts";
import { failureType, type Invalid, whyLengthMax } from "../../messages/failure.ts";
import type { AgentId } from "../../id.ts";
import { optionsOf, receiptType, requestTagOf } from "../../contract/tags.ts";
import type { Effects, HostCounters } from "./effects.ts";
import type { AgentInstance } from "./instance.ts";
import { answerRepetition, failureTo } from "../requests/requests.ts";
import type { Handler, Intake, Step } from "../step.ts";

/** How many dropped messages share a note. */
const overflowsPerNote = 1000;

export class Refusals {
  readonly #effects: Effects;
  readonly #counters: HostCounters;

  constructor(effects: Effects) {
    this.#effects = effects;
    this.#counters = effects.host.counters;
  }

  /** The handler for a message that the quick check did not accept; undefined if it is refused. */
  handlerOf(instance: AgentInstance, intake: Intake, envelope: Envelope): Handler | undefined {
    const read = intake.read(envelope.message);
    if (typeof read === "function") return read;
    const { type } = envelope.message;
    if (!Object.hasOwn(instance.definition.requests ?? {}, type)) {
      return void this.#invalid(instance, envelope, read);
    }
    // An earlier schema may have accepted its first copy.
    return (_state, _message, step) => {
      if (answerRepetition(step as Step, envelope.message)) return;
      this.#counters.delivered--;
      this.#invalid(instance, envelope, read);
    };
  }

  #invalid(instance: AgentInstance, envelope: Envelope, problem: Invalid): void {
    const { from, to, message } = envelope;
    this.#refuse(to, "mail.invalid", { from, type: message.type, why: problem.why });
    if (requestTagOf(message) || this.#effects.options.isClient?.(from)) {
      this.#tell(instance, envelope, problem);
    }
  }

  /** The sender of a request is not told: another version of the agent has it, and may have taken an earlier copy. */
  wrongType(instance: AgentInstance, envelope: Envelope): void {
    const { from, message: { type } } = envelope;
    if (type === failureType || type === receiptType) return;
    const want = Object.keys(instance.definition.on);
    this.#refuse(instance.entry.id, "mail.refused", { from, type, want });
    if (requestTagOf(envelope.message) || !this.#effects.options.isClient?.(from)) return;
    this.#tell(instance, envelope, { why: "it has no handler for that type of message" });
  }

  #tell(instance: AgentInstance, { from, message }: Envelope, { why, field }: Invalid): void {
    const tag = requestTagOf(message);
    const id = typeof message.id === "number" ? message.id : undefined;
    const caller = { number: tag?.[0], shard: optionsOf(tag)?.shard, id };
    const failure = failureTo(caller, why, {
      code: "invalid",
      ...field && { field: field.slice(0, whyLengthMax) },
    });
    this.#effects.mail(instance.entry.id, from, failure, undefined);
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
