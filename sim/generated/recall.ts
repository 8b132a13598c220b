// Fills the fields of one request with values from earlier in the run. An id is of little use alone: a quote belongs to
// its listing, and a code to its account. So each value that is chosen draws the later fields towards its own fact.

import { pick, pickWeighted, type Random } from "../../core/random.ts";
import { type Field, fits, type Scalar } from "../values/scalars.ts";
import { dayMs, timeIn } from "../values/times.ts";
import { affinityOf, valueAs, type Want, wantOf } from "./affinity.ts";
import type { Fact } from "./facts.ts";
import type { Habits } from "./habits.ts";
import type { Entity, Knowledge } from "./knowledge.ts";
import type { Offer } from "./offers.ts";

/** A fact, and the entity that it is about. */
export interface Anchor {
  readonly entity: Entity;
  readonly fact: Fact;
}

/**
 * The weights of a value by where it is from: a fact that the request uses, that fact's entity, the receiver, an entity
 * that the receiver's state names, or any other.
 */
const places = { fact: 30, anchor: 6, receiver: 4, named: 4, other: 1 };

type Place = keyof typeof places;

/** The weights of a value that is drawn anew: one of the few keys, or one that no request has had. */
const novelties = {
  reference: { few: 0.25, unused: 0.15 },
  other: { few: 5, unused: 2 },
};

export interface RecallOptions {
  readonly random: Random;
  readonly knowledge: Knowledge;
  readonly keyFields: ReadonlySet<string>;
  readonly habits: Habits;
  readonly offer: Offer;
  readonly receiver: Entity | undefined;
  readonly anchor?: Anchor | undefined;
  /** How well a source has served so far, as `Recall.sources` names it; 1 if it is untried. */
  meritOf(source: string): number;
}

/** The values that one source has for a field, the latest last. */
interface Source {
  weight: number;
  readonly found: (Anchor & { readonly value: Scalar })[];
}

export class Recall {
  /** Whether the latest field is to get a key that no request has had. */
  wantsUnused = false;
  readonly #options: RecallOptions;
  readonly #anchors: Anchor[];
  /** The values in the receiver's state, some of which are keys of other entities. */
  readonly #named: ReadonlySet<string | undefined>;
  /** For each field so far, its latest source and value. */
  readonly #chosen = new Map<string, { source: string; value: Scalar | undefined }>();

  constructor(options: RecallOptions) {
    this.#options = options;
    this.#anchors = options.anchor ? [options.anchor] : [];
    this.#named = new Set(options.receiver?.state.flat().map(({ value }) => String(value)));
  }

  /** For each field so far, its name and that of its source. */
  get sources(): string[] {
    return Array.from(this.#chosen, ([field, { source }]) => `${field} from ${source}`);
  }

  /** Undefined if the field is to get a new value. */
  valueFor(field: Field): Scalar | undefined {
    const { random, offer, keyFields, meritOf } = this.#options;
    const want = wantOf(field, offer, keyFields);
    const isReferring = want.kind === "key" || want.kind === "reference";
    const sources = this.#sourcesFor(want);
    for (const [name, weight] of Object.entries(novelties[isReferring ? "reference" : "other"])) {
      sources.set(name, { weight, found: [] });
    }
    const [source = "few", { found = [] } = {}] = pickWeighted(
      random,
      [...sources],
      ([name, { weight }]) => weight * meritOf(`${field.name} from ${name}`),
    ) ?? [];
    const chosen = random() < 0.5 ? found.at(-1) : pick(random, found);
    this.#chosen.set(field.name, { source, value: chosen?.value });
    this.wantsUnused = source === "unused";
    if (chosen === undefined) return undefined;
    if (!isReferring) return nearby(field, chosen.value, random);
    this.#anchors.push(chosen);
    return chosen.value;
  }

  #sourcesFor(want: Want): Map<string, Source> {
    const { knowledge, receiver, habits } = this.#options;
    const used = new Set(this.#chosen.values().map(({ value }) => value));
    const sources = new Map<string, Source>();
    const add = (entity: Entity, fact: Fact, place: Place, kind: string) => {
      for (const each of fact) {
        const value = valueAs(want.field, each.value);
        if (value === undefined) continue;
        const origin = knowledge.originOf(each.value);
        const candidate = { ...each, origin, isFar: place === "other", isUsed: used.has(value) };
        const weight = places[place] * affinityOf(want, candidate, habits);
        if (weight === 0) continue;
        const name = `${place} ${kind} ${each.subject.join("_")}`;
        const source = sources.getOrInsertComputed(name, () => ({ weight, found: [] }));
        source.weight = Math.max(source.weight, weight);
        source.found.push({ entity, fact, value });
      }
    };
    for (const entity of knowledge.entities) {
      const place = this.#placeOf(entity);
      // A request has the key of its receiver already. Another field, such as `to`, mostly means another entity.
      add(entity, entity.identity, entity === receiver ? "other" : place, "key");
      for (const fact of entity.state) add(entity, fact, place, "state");
      for (const fact of entity.seen) add(entity, fact, place, "message");
    }
    for (const { entity, fact } of this.#anchors) add(entity, fact, "fact", "used");
    return sources;
  }

  #placeOf(entity: Entity): Place {
    if (entity === this.#options.receiver) return "receiver";
    if (this.#anchors.some((each) => each.entity === entity)) return "anchor";
    return this.#named.has(entity.key) ? "named" : "other";
  }
}

/** Often the value itself, and otherwise one beside it, where a comparison may be off by one. */
function nearby(field: Field, value: Scalar, random: Random): Scalar {
  if (typeof value !== "number" || random() < 0.5) return value;
  const near = timeIn(value) === undefined
    ? pick(random, [value - 1, value + 1, Math.ceil(value / 2), Math.ceil(value * 3 / 4)])
    : value + (pick(random, [-dayMs, -1, 1, dayMs]) ?? 0);
  return near !== undefined && fits(field, near) ? near + 0 : value;
}
