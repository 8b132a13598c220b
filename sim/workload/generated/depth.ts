// Keeps the clients of a deep run to few entities, and keeps those alive. Clients that try every request would cancel
// each entity long before its first deadline.

import type { Random } from "../../../core/random.ts";
import type { Entity, Observation } from "./knowledge.ts";
import type { Offer } from "./offers.ts";
import type { Scores } from "./scores.ts";

/** An agent gets room for one more entity after this many requests. */
const requestsPerEntity = 30;

/** The share of entities that are spared a type of request that cuts a life short. */
const sparedShare = 0.7;

export interface DepthOptions {
  readonly random: Random;
  readonly keys: number;
  readonly offers: readonly Offer[];
  readonly scores: Scores;
}

export class Depth {
  readonly #options: DepthOptions;
  /** For each type of request, its latest effect on an entity that existed. */
  readonly #effects = new Map<Offer, { readonly phase: string; readonly endsWait: boolean }>();
  readonly #spared = new Map<Entity, Map<Offer, boolean>>();

  constructor(options: DepthOptions) {
    this.#options = options;
  }

  /** Call it for each request that has had an effect. */
  learn(offer: Offer, { entity: { phase }, isNew, endsWait }: Observation): void {
    if (!isNew) this.#effects.set(offer, { phase, endsWait });
  }

  /** Whether these entities of an agent are enough, after so many requests. It takes two to compete for something. */
  areEnough(entities: readonly Entity[], requests: number): boolean {
    const room = Math.max(2, this.#options.keys) + Math.floor(requests / requestsPerEntity);
    return entities.filter(({ agent, phase }) => !this.#isFinal(agent, phase)).length >= room;
  }

  /** Whether several requests were tried in a phase, and none has had an effect. */
  #isFinal(agent: string, phase: string): boolean {
    const { offers, scores } = this.#options;
    const all = offers.filter((offer) => offer.agent === agent && !offer.isRead)
      .map((offer) => scores.of(offer, `in ${phase}`));
    return all.every(({ effects }) => effects === 0) &&
      all.filter(({ tries }) => tries > 0).length > all.length / 2;
  }

  /** Whether an entity is to get this type of request only around its deadlines. */
  spares(entity: Entity, offer: Offer): boolean {
    const effect = this.#effects.get(offer);
    const cutsShort = effect && (effect.endsWait || this.#isFinal(offer.agent, effect.phase));
    return cutsShort === true && this.#spared.getOrInsertComputed(entity, () => new Map())
      .getOrInsertComputed(offer, () => this.#options.random() < sparedShare);
  }
}
