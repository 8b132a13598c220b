// Counts how often generated clients have tried something in a run, and how often that had an
// effect.

import type { Offer } from "./offers.ts";

export interface Score {
  readonly tries: number;
  readonly effects: number;
}

const untried: Score = { tries: 0, effects: 0 };

export class Scores {
  readonly #scores = new Map<string, Score>();

  /**
   * @param when A condition that narrows the score, such as a phase; default: all requests of the
   * type.
   */
  of({ agent, type }: Offer, when = ""): Score {
    return this.#scores.get(`${agent} ${type} ${when}`) ?? untried;
  }

  add(offer: Offer, when: string, hasEffect: boolean): void {
    const { tries, effects } = this.of(offer, when);
    this.#scores.set(`${offer.agent} ${offer.type} ${when}`, {
      tries: tries + 1,
      effects: effects + Number(hasEffect),
    });
  }
}
