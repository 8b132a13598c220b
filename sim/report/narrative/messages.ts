// Follows the messages and questions between agents: which step sent the message that another step
// receives, and what delayed it.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { digestOf } from "../../../core/data/digest.ts";
import { answerField, requestTagOf } from "../../../core/contract/tags.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { Fate, Mail } from "../../world/event.ts";
import type { NarratedEntity, StoryEntry } from "./entry.ts";
import type { Log } from "./log.ts";

const reasons: { readonly [fate in Fate]?: string } = {
  lost: "the network drops it",
  cut: "the link is cut",
  down: "the box is down",
  unsent: "its sender crashes",
};

export interface NarratedMessage {
  readonly entity: NarratedEntity;
  readonly step: StoryEntry;
  readonly type: string;
  readonly isQuestion: boolean;
  /** The last step that received the message. */
  taker?: StoryEntry;
}

/** The key of a sent message: a question's number, or a digest of any other message. */
function idOf(from: string, to: string, message: AnyMessage | number): string {
  const own = typeof message === "number"
    ? message
    : `#${digestOf(JSON.parse(JSON.stringify(message)))}`;
  return `${from} ${to} ${own}`;
}

export class Messages {
  readonly #log: Log;
  readonly #sent = new Map<string, NarratedMessage[]>();

  constructor(log: Log) {
    this.#log = log;
    log.world.observe((event) => event.kind === "mail" && this.#onMail(event));
  }

  add(to: string, message: AnyMessage | number, sent: NarratedMessage): void {
    this.#sent.getOrInsertComputed(idOf(sent.entity.agent, to, message), () => []).push(sent);
  }

  /**
   * Finds a sent message. Of equal ones, it takes the latest that has not arrived, or else the
   * last.
   */
  find(
    from: string,
    to: string,
    message: AnyMessage | number | undefined,
  ): NarratedMessage | undefined {
    const all = message === undefined ? undefined : this.#sent.get(idOf(from, to, message));
    return all?.findLast(({ taker, step }) => !taker && !step.isUndone) ?? all?.at(-1);
  }

  #onMail({ fate, envelope }: Mail): void {
    const why = reasons[fate];
    const own = why && this.#log.whole.ownMail(envelope, "crossings");
    if (!own) return;
    const { from, to, message } = own;
    const outer = envelope.message;
    const tagged = (outer.type.startsWith("ovid.") ? outer.message ?? outer : outer) as AnyMessage;
    const answered = fieldsOf(tagged)[answerField];
    const isAnswer = typeof answered === "number";
    const sent = isAnswer
      ? this.find(to, from, answered)
      : this.find(from, to, requestTagOf(tagged)?.[0] ?? message);
    if (sent === undefined) return;
    this.#log.add("delay", `${sent.type} to ${isAnswer ? from : to}`, {
      entity: sent.entity,
      cause: sent.step,
      effects: [`${isAnswer ? "its answer is " : ""}lost, as ${why}`],
      isUnusual: !sent.isQuestion && sent.taker === undefined,
    });
  }
}
