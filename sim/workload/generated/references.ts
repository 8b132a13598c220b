// Fills the fields of a request that name another agent's entity, such as the `ticket` of a mail.
// If each request drew them anew, no such entity would get a long history. So a focused run (see
// `Habits.isFocused`) keeps returning to a few favourites of each agent.

import { pick, type Random } from "../../../core/random.ts";
import { likenessOf, subjectOf } from "../values/field_names.ts";
import type { Scalar } from "../values/scalars.ts";
import { kindOf, likenessMin } from "./affinity.ts";
import type { Knowledge, KnownEntity } from "./knowledge.ts";
import type { Offer } from "./offers.ts";

/** A field of a request that names an entity of `agent`. */
export interface EntityReference {
  readonly field: string;
  readonly subject: readonly string[];
  readonly agent: string;
}

/** The value for a reference, and the entity that it comes from. */
export interface Referent {
  readonly entity: KnownEntity;
  readonly value: Scalar;
}

/** For each agent with `keyedBy`, what its entities are, such as `["listing"]`. */
export type EntitySubjects = ReadonlyMap<string, readonly string[]>;

/**
 * The share of references that name a favourite, and the share of those that agree with the state
 * of another entity of the request. The others make collisions, as of two tenants on one id.
 */
const shares = { favourite: 0.9, agreeing: 0.85 };

/** How many favourites an agent has at a time, and for how many requests each lasts. */
const favouriteCounts = [1, 1, 2, 3];
const favouriteUses = [8, 20, 60];

export function referencesOf(
  offer: Offer,
  subjects: EntitySubjects,
  keyFields: ReadonlySet<string>,
): EntityReference[] {
  return offer.fields
    .filter((field) => field.name !== offer.keyedBy && kindOf(field, keyFields) === "reference")
    .flatMap(({ name: field }) => {
      const subject = subjectOf(field);
      return [...subjects]
        .filter(([agent, own]) => agent !== offer.agent && likenessOf(subject, own) > likenessMin)
        .map(([agent]) => ({ field, subject, agent }));
    });
}

/** The favourites of one agent, each with how many more requests will name it. */
interface AgentFavourites {
  readonly countMax: number;
  readonly usesLeft: Map<KnownEntity, number>;
}

export class Favourites {
  readonly #random: Random;
  readonly #knowledge: Knowledge;
  readonly #byAgent = new Map<string, AgentFavourites>();
  readonly #chosen = new WeakSet<KnownEntity>();

  constructor(random: Random, knowledge: Knowledge) {
    this.#random = random;
    this.#knowledge = knowledge;
  }

  /** The entity that a request should name; undefined if the field is to be drawn as usual. */
  pick(agent: string): KnownEntity | undefined {
    const random = this.#random;
    const { countMax, usesLeft } = this.#byAgent.getOrInsertComputed(
      agent,
      () => ({ countMax: pick(random, favouriteCounts) ?? 1, usesLeft: new Map() }),
    );
    const known = this.#knowledge.entitiesOf(agent);
    for (const [entity, left] of usesLeft) {
      if (left === 0 || !known.includes(entity)) usesLeft.delete(entity);
    }
    const next = known.findLast((entity) => !this.#chosen.has(entity));
    if (next !== undefined && usesLeft.size < countMax) {
      this.#chosen.add(next);
      usesLeft.set(next, pick(random, favouriteUses) ?? 1);
    }
    // A place without a favourite gives a value that is drawn as usual, which may create the next.
    const [entity, left = 0] = [...usesLeft][Math.floor(random() * countMax)] ?? [];
    if (entity === undefined || random() >= shares.favourite) return undefined;
    usesLeft.set(entity, left - 1);
    return entity;
  }
}

/**
 * Chooses the values of references, by field.
 *
 * @param entityOf The entity of an agent that the request should name, if any.
 * @param receiver The entity that gets the request, if it exists.
 */
export function referentsOf(
  references: readonly EntityReference[],
  entityOf: (agent: string) => KnownEntity | undefined,
  receiver: KnownEntity | undefined,
  random: Random,
): Map<string, Referent> {
  const named = references.map(({ agent }) => entityOf(agent));
  const referents = new Map<string, Referent>();
  for (const [index, { field, subject }] of references.entries()) {
    const own = named[index];
    const held = [receiver, ...named].flatMap((entity) => {
      if (entity === undefined || entity === own) return [];
      // The first fact has the top-level fields, such as the tenant to which a ticket belongs.
      const { value } = entity.state[0]?.find((each) => likenessOf(subject, each.subject) === 1) ??
        {};
      return value === undefined ? [] : { entity, value };
    });
    const key = own?.identity[0]?.value;
    if (held[0] !== undefined && random() < shares.agreeing) referents.set(field, held[0]);
    else if (own && key !== undefined) referents.set(field, { entity: own, value: key });
  }
  return referents;
}
