// The draws of the model, from one stream of random numbers.

import { deriveSeed, type Random, seededRandom } from "../../core/random.ts";

export class Dice {
  readonly #random: Random;

  /** Each purpose has a stream of its own, so that a further draw for one leaves the others alone. */
  constructor(seed: number, purpose: string) {
    this.#random = seededRandom(deriveSeed(BigInt(seed), purpose));
  }

  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }
}
