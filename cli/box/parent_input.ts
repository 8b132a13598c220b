// The standard input of a supervised box, which carries its parent's control lines.

import type { ParsedArguments } from "../shell/command.ts";
import { standardInput } from "../shell/terminal.ts";

/** Undefined unless the box is supervised. */
export const parentOf = (call: ParsedArguments): ParentInput | undefined =>
  call.has("supervised") ? new ParentInput() : undefined;

/** Reads ahead while the box starts, so that a box which waits for others notices its parent's end. */
export class ParentInput {
  readonly #input = standardInput();
  readonly #ahead: Uint8Array[] = [];
  readonly #ended = new AbortController();
  #isTaken = false;
  readonly #reading = this.#readAhead();

  /** Aborts if the input ends before {@linkcode chunks} takes over. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  /** All of the input, from its beginning. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    this.#isTaken = true;
    yield* this.#ahead.splice(0);
    await this.#reading;
    yield* this.#ahead.splice(0);
    yield* this.#input;
  }

  async #readAhead(): Promise<void> {
    while (!this.#isTaken) {
      const { done, value } = await this.#input.next();
      if (done) return this.#ended.abort(new Error("its parent has ended"));
      this.#ahead.push(value);
    }
  }
}
