// Limits the repetitions that a rig plays and shows between two calls of `Rig.take`. A short
// `advance` shows each one, so that a test can look at retries. A long one shows none.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { answeredNumberOf, requestTagOf } from "../../core/contract/tags.ts";
import { openQuestionsOf } from "../../core/definitions/ask.ts";
import type { Host } from "../../core/host/host.ts";
import { findWork, questionId } from "../../core/host/work/work.ts";

/** For how much time in all the repetitions of questions are shown. */
const shownMsMax = 60_000;

/** How many polling timers and hidden copies long advances play, before they skip the rest. */
const pollsMax = 1000;

export class RigRepeats {
  /** Whether a long `advance` is running. */
  isLong = false;
  #shownMs = 0;
  #polls = 0;
  /** The receivers for which `Rig.sent` lists a question. A durable one is known by its number. */
  readonly #listed = new Map<object | number, Set<string>>();

  beginAdvance(ms: number): void {
    this.isLong = this.#shownMs + ms > shownMsMax;
    if (!this.isLong) this.#shownMs += ms;
  }

  /** Whether a polling timer may fire. Call it once for each. */
  mayPoll(): boolean {
    return !this.isLong || this.#polls++ < pollsMax;
  }

  /** Notes a message that the agent has sent. Returns false for a copy that the test is spared. */
  shows(instance: ReturnType<Host["instanceOf"]>, to: string, message: AnyMessage): boolean {
    const number = requestTagOf(message)?.[0] ?? message.id;
    if (instance === undefined || typeof number !== "number") return true;
    const plain = openQuestionsOf(instance.state)?.get(number);
    const question = plain ?? findWork({ instance }, questionId(number));
    if (!question || !("message" in question) || question.message.type !== message.type) {
      return true;
    }
    const receivers = this.#listed.get(plain ?? number) ?? new Set();
    const isHidden = this.isLong && receivers.has(to);
    this.#listed.set(plain ?? number, receivers.add(to));
    // A copy that is shown for the first time is no waste, and so earns its timer back.
    if (this.isLong) this.#polls += isHidden ? 1 : -1;
    return !isHidden;
  }

  /** Shows the next copy of the durable question that `reply` answers or fails, if there is one. */
  noteReply(reply: AnyMessage): void {
    this.#listed.delete(answeredNumberOf(reply) ?? Number(reply.asked));
  }

  /** Shows each question again, as after a restart. */
  reset(): void {
    this.#shownMs = this.#polls = 0;
    this.#listed.clear();
  }
}
