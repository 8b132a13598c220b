// Makes the message of a request whose type and receiver are chosen.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Json } from "../../../core/data/data.ts";
import { entityKeyOf } from "../../../core/definitions/entities.ts";
import { randomInteger } from "../../../core/random.ts";
import type { Field, Scalar, Supply } from "../values/scalars.ts";
import type { Aim, Entity } from "./knowledge.ts";
import { isStart, type Offer } from "./offers.ts";
import { type Anchor, Recall, type RequestSources } from "./recall.ts";

export interface GeneratedRequest extends Aim {
  readonly offer: Offer;
  readonly message: AnyMessage;
  /** For each field, its name and that of the source of its value. */
  readonly sources: readonly string[];
  /** Set once a handler has taken it without answering. */
  isWaiting?: true;
  /** Set once it has created its entity. */
  created?: Entity;
}

export type Fields = { readonly [field: string]: Json };

/** What is settled about a request. */
export interface Outline {
  readonly offer: Offer;
  /** Its receiver; undefined unless that has a state already. */
  readonly entity: Entity | undefined;
  /** Without the field of the key, the request is for a new entity, or for one that `anchor` names. */
  readonly fixed: Fields;
  readonly anchor?: Anchor | undefined;
}

export class Composer {
  readonly #options: RequestSources;
  /** For each agent, the number of the key for its next entity. */
  readonly #newKeys = new Map<string, number>();
  /** The number of the latest key that was drawn as unused. */
  #unused: number;

  constructor(options: RequestSources) {
    this.#options = options;
    this.#unused = Math.max(100, options.keys);
  }

  /** Undefined if no message was found that the schema accepts. */
  compose(outline: Outline, wallNow: number): GeneratedRequest | undefined {
    const { agent } = outline.offer;
    const { request, isNumbered } = this.#draw(outline, wallNow);
    if (request === undefined || !isNumbered || !this.#exists(request)) return request;
    // Clients keep to one new key until it has an entity, so that some of them race to create that.
    this.#newKeys.set(agent, (this.#newKeys.get(agent) ?? 1) + 1);
    return this.#draw(outline, wallNow).request;
  }

  #exists({ agent, key }: Aim): boolean {
    return this.#options.knowledge.entitiesOf(agent).some((each) => each.key === key);
  }

  /** `isNumbered` tells whether the request has the key for the agent's next entity. */
  #draw(outline: Outline, wallNow: number): { request?: GeneratedRequest; isNumbered: boolean } {
    const { offer, offer: { agent, type, keyedBy }, fixed } = outline;
    const { random, keys, keyFields, habits } = this.#options;
    const recall = new Recall({ ...this.#options, ...outline });
    let isNumbered = false;
    let isKey = false;
    const supply: Supply = {
      ...habits,
      random,
      wallNow,
      keyFields,
      key: () => {
        if (isKey) return this.#newKeys.get(agent) ?? 1;
        // Other fields must be able to name another entity.
        return recall.wantsUnused ? ++this.#unused : randomInteger(random, 1, Math.max(2, keys));
      },
      recall: (field) => {
        isKey = field.name === keyedBy && field.isOfMessage === true;
        if (Object.hasOwn(fixed, field.name) && field.isOfMessage) return undefined;
        if (!isKey) return recall.valueFor(field);
        const key = this.#recallKey(outline, field, recall);
        isNumbered = key === undefined;
        return key;
      },
    };
    const message = offer.draw(supply, { type, ...fixed }) as AnyMessage | undefined;
    const key = keyedBy === undefined ? undefined : entityKeyOf(message?.[keyedBy]);
    if (message === undefined || (keyedBy !== undefined && key === undefined)) {
      return { isNumbered };
    }
    // With `force`, a run skips its compensation. No workflow can be right under that.
    const isCancel = offer.isOfWorkflow && type === "cancel";
    const sent = isCancel ? { type, key: key ?? "" } : message;
    return { request: { offer, agent, key, message: sent, sources: recall.sources }, isNumbered };
  }

  /** A key that other entities have named, such as the id of an order that its cart has made. */
  #recallKey({ offer, anchor }: Outline, field: Field, recall: Recall): Scalar | undefined {
    if (isStart(offer)) return undefined;
    const key = recall.valueFor(field);
    const isNew = !this.#exists({ agent: offer.agent, key: entityKeyOf(key) });
    return isNew || anchor !== undefined ? key : undefined;
  }
}
