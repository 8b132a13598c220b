// Fills the fields of one request with values from earlier in the run. An id is of little use
// alone: a quote belongs to its listing, and a code to its account. So once a value is chosen,
// later fields prefer values from the same object.

import { pickWeighted, type Random } from "../../../core/random.ts";
import type { Scalar, ScalarSlot } from "../values/scalars.ts";
import { nearby } from "../values/variants.ts";
import { affinityOf, valueAs, type Want, wantOf } from "./affinity.ts";
import type { Fact } from "./facts.ts";
import type { Habits } from "./habits.ts";
import type { Knowledge, KnownEntity } from "./knowledge.ts";
import type { Offer } from "./offers.ts";
import type { Referent } from "./references.ts";
import type { Scores } from "./scores.ts";

/** A fact, and the entity that it is about. */
export interface Anchor {
  readonly entity: KnownEntity;
  readonly fact: Fact;
}

/**
 * The weight of a known value by its source: a fact that the request already uses, that fact's
 * entity, the receiver, an entity that the receiver's state names, or any other entity.
 */
const places = { fact: 30, anchor: 6, receiver: 4, named: 4, other: 1 };

type Place = keyof typeof places;

/**
 * The weights of a newly drawn value: one of a few common keys, or one that no request has used.
 */
const newValueWeights = {
  reference: { few: 0.25, unused: 0.15 },
  other: { few: 5, unused: 2 },
};

/**
 * Each kind of new value gets at least this share of the total weight of the known values that
 * clients made up.
 */
const novelShare = 0.1;

/** The shared state from which all requests of a run are generated. */
export interface RequestSources {
  readonly random: Random;
  /** How many keys of an agent are in use at a time. */
  readonly keys: number;
  /** The fields by which agents are keyed. */
  readonly keyFields: ReadonlySet<string>;
  /** All types of requests that clients may send at some time in the run. */
  readonly offers: readonly Offer[];
  readonly habits: Habits;
  readonly knowledge: Knowledge;
  readonly scores: Scores;
}

interface RecallOptions extends RequestSources {
  readonly offer: Offer;
  /** The receiver. */
  readonly entity: KnownEntity | undefined;
  readonly anchor?: Anchor | undefined;
  readonly referents?: ReadonlyMap<string, Referent> | undefined;
}

/** A weighted choice for a field: a known value in `found`, or without `found` a new one. */
interface Option {
  readonly source: string;
  readonly weight: number;
  readonly found?: Anchor & { readonly value: Scalar };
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
    for (const { entity } of options.referents?.values() ?? []) {
      this.#anchors.push({ entity, fact: [] });
    }
    this.#named = new Set(options.entity?.state.flat().map(({ value }) => String(value)));
  }

  /** For each field so far, where its value came from, as `FIELD from SOURCE`. */
  get sources(): string[] {
    return Array.from(this.#chosen, ([field, { source }]) => `${field} from ${source}`);
  }

  /** Picks a known value for a field; undefined if the field is to get a new value. */
  valueFor(field: ScalarSlot): Scalar | undefined {
    const { random, offer, keyFields, knowledge, referents, habits } = this.#options;
    // A field that has had a value is drawn again, since the schema may have refused that.
    const referent = this.#chosen.has(field.name) ? undefined : referents?.get(field.name);
    const value = referent && valueAs(field, referent.value);
    if (value !== undefined) {
      this.#chosen.set(field.name, { source: "referent", value });
      return value;
    }
    const want = wantOf(field, offer, keyFields);
    if (want.kind === "time" && habits.presentShare && random() < habits.presentShare) {
      return undefined;
    }
    const isReferring = want.kind === "key" || want.kind === "reference";
    const known = this.#optionsFor(want);
    // Known values must not crowd out new ones, such as the next member of a team.
    const guessable = known.filter(({ found }) => found && !knowledge.originOf(found.value))
      .reduce((sum, { weight }) => sum + Math.min(weight, places.anchor), 0);
    const novel = Object.entries(newValueWeights[isReferring ? "reference" : "other"])
      .map(([source, least]): Option => ({
        source,
        weight: Math.max(least, guessable * novelShare) * this.#meritOf(field, source),
      }));
    const { source = "few", found } =
      pickWeighted(random, [...known, ...novel], ({ weight }) => weight) ?? {};
    this.#chosen.set(field.name, { source, value: found?.value });
    this.wantsUnused = source === "unused";
    if (found === undefined) return undefined;
    if (!isReferring) {
      return nearby(field, found.value, found.fact.map(({ value }) => value), random);
    }
    this.#anchors.push(found);
    return found.value;
  }

  /** How often values from a source have had an effect in this field, as a weight; 1 if untried. */
  #meritOf({ name }: ScalarSlot, source: string): number {
    const { tries, effects } = this.#options.scores.of(
      this.#options.offer,
      `${name} from ${source}`,
    );
    return (1 + Math.min(3, 2 * effects)) * (effects + 1) / (tries + 1);
  }

  /**
   * The known values for a field, each once, from its best source. The values of one source divide
   * its weight among them, and the latest gets most.
   */
  #optionsFor(want: Want): Option[] {
    const best = new Map<Scalar | undefined, Option>();
    for (const [source, all] of Map.groupBy(this.#findAll(want), (each) => each.source)) {
      const merit = this.#meritOf(want.field, source);
      const count = new Set(all.map(({ found }) => found?.value)).size;
      for (const each of all) {
        const weight = each.weight * merit / (each === all.at(-1) ? Math.sqrt(count) : count);
        const value = each.found?.value;
        if (weight >= (best.get(value)?.weight ?? 0)) best.set(value, { ...each, weight });
      }
    }
    return [...best.values()];
  }

  #findAll(want: Want): Option[] {
    const { knowledge, entity: receiver, habits, offer } = this.#options;
    const used = new Set(
      this.#chosen.entries().filter(([name]) => name !== want.field.name).map(([, { value }]) =>
        value
      ),
    );
    const all: Option[] = [];
    const add = (entity: KnownEntity, fact: Fact, place: Place, kind: string) => {
      for (const each of fact) {
        const value = valueAs(want.field, each.value);
        if (value === undefined) continue;
        const origin = knowledge.originOf(each.value);
        // The spread comes last: Node 20 is slow with objects that get more fields after a leading
        // spread.
        const candidate = { origin, isFar: place === "other", isUsed: used.has(value), ...each };
        // Avoid resending a client's value to a workflow run: if the run still waits, it was of no
        // use.
        const isSpent = offer.isOfWorkflow && entity === receiver && origin === undefined;
        // In a deep run, prefer the keys of other agents' entities. A request with an unknown key
        // is often refused only by a later agent, so the scores do not reveal that.
        const isWanted = habits.isDeep && kind === "key" && entity.agent !== offer.agent &&
          want.kind !== "key";
        const weight = places[isWanted ? "fact" : isSpent ? "other" : place] *
          affinityOf(want, candidate, habits);
        if (weight > 0) {
          const source = `${place} ${kind} ${each.subject.join("_")}`;
          all.push({ source, weight, found: { entity, fact, value } });
        }
      }
    };
    for (const entity of knowledge.entities) {
      const place = this.#placeOf(entity);
      // The request already has its receiver's key. Another field, such as `to`, usually means
      // another entity.
      add(entity, entity.identity, entity === receiver ? "other" : place, "key");
      for (const fact of entity.state) add(entity, fact, place, "state");
      for (const fact of entity.seen) add(entity, fact, place, "message");
    }
    for (const { entity, fact } of this.#anchors) {
      add(entity, fact.filter(({ value }) => !used.has(value)), "fact", "used");
    }
    return all;
  }

  #placeOf(entity: KnownEntity): Place {
    if (entity === this.#options.entity) return "receiver";
    if (this.#anchors.some((each) => each.entity === entity)) return "anchor";
    return this.#named.has(entity.key) ? "named" : "other";
  }
}
