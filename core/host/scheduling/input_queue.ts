// The mail of agents and the events of devices that wait for one agent, in order. A question is queued only once.
// Otherwise a long wait would bring repetitions, and those a longer wait.

import { requestIdentity } from "../../contract/tags.ts";
import { roughLength } from "../../data/lengths.ts";
import type { Envelope } from "../../messages/envelope.ts";
import { callerLimits } from "./caller_queues.ts";
import { Queue } from "../queue.ts";

export class InputQueue<T> {
  readonly #entries = new Queue<{ input: T; length: number; identity: string | undefined }>();
  readonly #identities = new Set<string | undefined>();
  /** The rough length of the queued mail. */
  #length = 0;

  get size(): number {
    return this.#entries.size;
  }

  /** Queues an input, which may carry `mail`. Returns false if there is no room. */
  add(input: T, mail: Omit<Envelope, "to"> | undefined, sizeMax: number): boolean {
    const identity = mail && requestIdentity(mail.from, mail.message);
    if (this.#identities.has(identity)) return true;
    if (this.size >= sizeMax || (mail && this.#length >= callerLimits.length)) return false;
    const length = mail ? roughLength(mail.message) : 0;
    this.#entries.push({ input, length, identity });
    this.#length += length;
    if (identity !== undefined) this.#identities.add(identity);
    return true;
  }

  shift(): T | undefined {
    const entry = this.#entries.shift();
    if (entry === undefined) return undefined;
    this.#length -= entry.length;
    this.#identities.delete(entry.identity);
    return entry.input;
  }
}
