// The inputs that wait for a sandbox. Callers take turns and are refused as on any box: see core/host/scheduling/caller_queues.ts.

import { requestIdentity } from "../../../core/contract/tags.ts";
import { type CallerEvents, CallerQueues } from "../../../core/host/scheduling/caller_queues.ts";
import { InputQueue } from "../../../core/host/scheduling/input_queue.ts";
import type { Input, MailInput } from "../../../core/messages/envelope.ts";

/** How many inputs from agents and devices may wait; further ones are dropped, as mail may be. */
const othersMax = 10_000;

/** How many inputs one step takes. */
const stepInputsMax = 256;

export class SandboxInputs {
  readonly #callers: CallerQueues<MailInput>;
  readonly #others = new InputQueue<Input>();
  /** The inputs that the last step had no time for. They can no longer expire, so they are kept few. */
  #untaken: Input[] = [];
  #stepInputs = 1;
  #isCallersTurn = false;
  /** The request whose waiting copies are dropped. */
  #dropped: string | undefined;

  constructor(events: CallerEvents<MailInput>) {
    this.#callers = new CallerQueues(events);
  }

  get size(): number {
    return this.#callers.size + this.#others.size + this.#untaken.length;
  }

  /** Returns false if the input is dropped. */
  add(input: Input, isFromCaller: boolean, now: number): boolean {
    // A later copy shows that the sender still wants an answer.
    if (this.#isDropped(input)) this.#dropped = undefined;
    if (isFromCaller && input.kind === "mail") {
      return this.#callers.add(input, input.envelope.from, input.envelope.message, now);
    }
    return this.#others.add(input, input.kind === "mail" ? input.envelope : undefined, othersMax);
  }

  /** Removes the inputs for the next step. */
  forStep(now: number): Input[] {
    const inputs = this.#untaken.splice(0);
    while (inputs.length < this.#stepInputs && this.size > 0) {
      this.#isCallersTurn = !this.#isCallersTurn;
      const input = this.#isCallersTurn ? this.#callers.shift(now) : this.#others.shift();
      if (input !== undefined && !this.#isDropped(input)) inputs.push(input);
    }
    this.#callers.review(now);
    return inputs;
  }

  /** A request has reached the time limit. Its sender has repeated it meanwhile, and each copy would take as long. */
  dropCopiesOf(input: Input | undefined): void {
    this.#dropped = requestIn(input);
    this.#untaken = this.#untaken.filter((each) => !this.#isDropped(each));
  }

  #isDropped(input: Input): boolean {
    return this.#dropped !== undefined && requestIn(input) === this.#dropped;
  }

  /** The step has taken the first `taken` of its inputs. */
  stepped(inputs: readonly Input[], taken: number): void {
    this.#untaken = inputs.slice(taken);
    this.#stepInputs = Math.min(stepInputsMax, 2 * Math.max(1, taken));
  }
}

/** The identity of a request; undefined for any other input. */
function requestIn(input: Input | undefined): string | undefined {
  if (input?.kind !== "mail") return undefined;
  return requestIdentity(input.envelope.from, input.envelope.message);
}
