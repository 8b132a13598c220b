// A lead is a value that a service has given out, such as an id or an emailed code, paired with a
// type of request that has a field for it. People use such a value soon, and so do generated
// clients.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { subjectOf } from "../values/field_names.ts";
import type { Scalar } from "../values/scalars.ts";
import { isToken, kindOf, likenessMin, likenessTo, valueAs } from "./affinity.ts";
import { FactReader, type FactValue } from "./facts.ts";
import type { KnownEntity, NewFact } from "./knowledge.ts";
import type { Offer } from "./offers.ts";
import type { Anchor } from "./recall.ts";

export interface Lead extends Anchor {
  readonly offer: Offer;
  /** The values for which the type of request has fields. */
  readonly values: readonly Scalar[];
  /** Whether the lead's value is just the key of an entity that has reached another phase. */
  readonly isOfKey: boolean;
  /** How often the lead was followed, or one of its values was sent. */
  uses: number;
}

const leadsMax = 16;

export class Leads {
  #ofValues: readonly Lead[] = [];
  #ofKeys: readonly Lead[] = [];
  readonly #offers: readonly Offer[];
  readonly #keyFields: ReadonlySet<string>;

  constructor(offers: readonly Offer[], keyFields: ReadonlySet<string>) {
    this.#offers = offers;
    this.#keyFields = keyFields;
  }

  /** The leads for these types of requests. */
  among(offers: readonly Offer[]): Lead[] {
    return [...this.#ofKeys, ...this.#ofValues].filter(({ offer }) => offers.includes(offer));
  }

  add(entity: KnownEntity, { fact, made }: NewFact): void {
    for (const offer of this.#offers) {
      const values = made.filter((each) => this.#takes(offer, entity, each)).map(({ value }) =>
        value
      );
      if (values.length === 0) continue;
      this.#ofValues = [...this.#ofValues, { offer, entity, fact, values, isOfKey: false, uses: 0 }]
        .slice(-leadsMax);
    }
  }

  /**
   * Adds leads for the key of an entity that has reached another phase. Requests to other agents
   * that name the entity may now do more than before.
   */
  addKey(entity: KnownEntity): void {
    const { identity: fact, identity: [key] } = entity;
    if (key === undefined) return;
    const leads = this.#offers
      .filter((offer) => offer.agent !== entity.agent && this.#takes(offer, entity, key))
      .map((offer) => ({ offer, entity, fact, values: [key.value], isOfKey: true, uses: 0 }));
    const others = this.#ofKeys.filter((lead) => lead.entity !== entity);
    this.#ofKeys = [...others, ...leads].slice(-leadsMax);
  }

  /**
   * Counts the uses of leads. Call it for each request that is sent, with its lead if it has one.
   */
  use(offer: Offer, message: AnyMessage, followed: Lead | undefined): void {
    const reader = new FactReader();
    reader.read(message, []);
    const sent = new Set(reader.facts.flat().map(({ value }) => String(value)));
    for (const lead of this.among([offer])) {
      if (lead.values.some((value) => sent.has(String(value)))) lead.uses++;
      else if (lead === followed) lead.uses += 0.3;
    }
  }

  #takes(offer: Offer, { agent }: KnownEntity, given: FactValue): boolean {
    const { value, isRowId } = given;
    const isOwn = offer.agent === agent;
    if (isRowId && !isOwn) return false;
    return offer.fields.some((field) =>
      kindOf(field, this.#keyFields) === "reference" && !(isOwn && field.name === offer.keyedBy) &&
      (likenessTo(subjectOf(field.name), given) > likenessMin || (isOwn && isToken(value))) &&
      valueAs(field, value) !== undefined
    );
  }
}
