// Makes the message of a request whose type and receiver are chosen.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { randomInteger } from "../../../core/random.ts";
import type { FieldValues } from "../values/attempts.ts";
import type { Scalar, ScalarSlot, ValueSupply } from "../values/scalars.ts";
import type { KnownEntity, RequestTarget } from "./knowledge.ts";
import { isStart, type Offer } from "./offers.ts";
import type { Referent } from "./references.ts";
import { type Anchor, Recall, type RequestSources } from "./recall.ts";
import { entityKeyOf } from "../../../core/contract/entity_key.ts";

export interface GeneratedRequest extends RequestTarget {
  readonly offer: Offer;
  readonly message: AnyMessage;
  /** For each field, where its value came from, as `FIELD from SOURCE`. */
  readonly sources: readonly string[];
  /** Set once a handler has received the request without answering it. */
  isWaiting?: true;
  /** The entity that the request has created, once it has. */
  created?: KnownEntity;
}

/** What is already decided about a request before its fields are drawn. */
export interface RequestOutline {
  readonly offer: Offer;
  /** The receiving entity; undefined if it does not exist yet. */
  readonly entity: KnownEntity | undefined;
  /**
   * The fields that are already chosen. If they lack the key, the request goes to a new entity, or
   * to one that `anchor` names.
   */
  readonly fixed: FieldValues;
  readonly anchor?: Anchor | undefined;
  /** The values for the fields that name other agents' entities. */
  readonly referents?: ReadonlyMap<string, Referent> | undefined;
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

  /** Draws a request for an outline; undefined if no message was found that the schema accepts. */
  compose(outline: RequestOutline, wallNow: number): GeneratedRequest | undefined {
    const { agent } = outline.offer;
    const { request, isNumbered } = this.#draw(outline, wallNow);
    if (request === undefined || !isNumbered || !this.#exists(request)) return request;
    // Clients use the same new key until its entity exists, so that some of them race to create it.
    this.#newKeys.set(agent, (this.#newKeys.get(agent) ?? 1) + 1);
    return this.#draw(outline, wallNow).request;
  }

  #exists({ agent, key }: RequestTarget): boolean {
    return this.#options.knowledge.entitiesOf(agent).some((each) => each.key === key);
  }

  /** `isNumbered` tells whether the request has the key for the agent's next entity. */
  #draw(
    outline: RequestOutline,
    wallNow: number,
  ): { request?: GeneratedRequest; isNumbered: boolean } {
    const { offer, offer: { agent, type, keyedBy }, fixed } = outline;
    const { random, keys, keyFields, habits } = this.#options;
    const recall = new Recall({ ...this.#options, ...outline });
    let isNumbered = false;
    let isKey = false;
    const supply: ValueSupply = {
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
        isKey = field.name === keyedBy && field.isTopLevel === true;
        if (Object.hasOwn(fixed, field.name) && field.isTopLevel) return undefined;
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
    // Send `cancel` without `force`, which skips compensation: no workflow is correct under that.
    const isCancel = offer.isOfWorkflow && type === "cancel";
    const sent = isCancel ? { type, key: key ?? "" } : message;
    return { request: { offer, agent, key, message: sent, sources: recall.sources }, isNumbered };
  }

  /** A key that other entities have named, such as the id of an order that its cart has made. */
  #recallKey(
    { offer, anchor }: RequestOutline,
    field: ScalarSlot,
    recall: Recall,
  ): Scalar | undefined {
    if (isStart(offer)) return undefined;
    const key = recall.valueFor(field);
    const isNew = !this.#exists({ agent: offer.agent, key: entityKeyOf(key) });
    return isNew || anchor !== undefined ? key : undefined;
  }
}
