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
  /** The inputs that the last step had no time for. They can no longer expire, so their number is kept small. */
  #untaken: Input[] = [];
  /** The inputs of a step that has filled the memory. Each gets a step of its own, to find the cause. */
  #suspects: Input[] = [];
  #lastSuspect: Input | undefined;
  #stepInputs = 1;
  #isCallersTurn = false;
  /** The request whose waiting copies are dropped. */
  #dropped: string | undefined;

  constructor(events: CallerEvents<MailInput>) {
    this.#callers = new CallerQueues(events);
  }

  get size(): number {
    return this.#callers.size + this.#others.size + this.#untaken.length + this.#suspects.length;
  }

  /** Queues an input. Returns false if it is dropped. */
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
    this.#lastSuspect = this.#suspects.shift();
    if (this.#lastSuspect !== undefined) return [this.#lastSuspect];
    const inputs = this.#untaken.splice(0);
    while (inputs.length < this.#stepInputs && this.size > 0) {
      this.#isCallersTurn = !this.#isCallersTurn;
      const input = this.#isCallersTurn ? this.#callers.shift(now) : this.#others.shift();
      if (input !== undefined && !this.#isDropped(input)) inputs.push(input);
    }
    this.#callers.review(now);
    return inputs;
  }

  /**
   * Returns the input to blame, if known, for a step that filled the memory and so had no effect. Otherwise the inputs
   * are tried again.
   *
   * @param hadOwnWork Whether the step has also run timers, or messages of the agent to itself.
   */
  findCulprit(inputs: readonly Input[], hadOwnWork: boolean): Input | undefined {
    const [first] = inputs;
    if (inputs.length === 1 && (!hadOwnWork || first === this.#lastSuspect)) return first;
    this.#suspects.push(...inputs);
  }

  /** Drops the queued copies of a request that has hit a limit, since each would hit it again. */
  dropCopiesOf(input: Input | undefined): void {
    this.#dropped = requestIn(input);
    this.#untaken = this.#untaken.filter((each) => !this.#isDropped(each));
    this.#suspects = this.#suspects.filter((each) => !this.#isDropped(each));
  }

  #isDropped(input: Input): boolean {
    return this.#dropped !== undefined && requestIn(input) === this.#dropped;
  }

  /** Notes that the step has handled the first `taken` of its inputs. */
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
