// Chooses the requests of a generated workload. Uniform draws seldom get an entity past its first states. So clients stay
// with the entities that have just changed, try what is untried in their phases, repeat what has had an effect, and follow
// up the values that a service gives out. They learn within one run only, so that a seed repeats its run by itself.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { entityKeyOf } from "../../core/definitions/entities.ts";
import { pick, pickWeighted, type Random, randomInteger } from "../../core/random.ts";
import type { StepObserver } from "../purity/step_checks.ts";
import { likenessOf, subjectOf } from "../values/field_names.ts";
import { fits, type Supply } from "../values/scalars.ts";
import { type Aim, type Entity, Knowledge, type Observation } from "./knowledge.ts";
import type { Offer } from "./offers.ts";
import { awaitsSignal, isOpenPhase } from "./phase.ts";
import { type Anchor, isReference, isToken, Recall } from "./recall.ts";
import { drawTastes, type Tastes, weightOfType } from "./tastes.ts";

export interface GeneratedRequest extends Aim {
  readonly offer: Offer;
  readonly message: AnyMessage;
  /** For each field, the source of its value. */
  readonly sources: ReadonlyMap<string, string>;
  /** Set once a handler has taken it without answering. */
  isWaiting?: true;
}

/** A request that could be next. Without an entity, it is for a key that has none yet. */
interface Choice {
  readonly offer: Offer;
  readonly entity: Entity | undefined;
  readonly weight: number;
  readonly lead?: Lead;
}

/** A fact with a value that a service has given out, and a type of request with a field for that. */
interface Lead extends Anchor {
  readonly offer: Offer;
  uses: number;
}

/** How often something was tried, and how often with an effect. */
interface Score {
  tries: number;
  effects: number;
}

const untried: Readonly<Score> = { tries: 0, effects: 0 };

/** How many leads, requests with an effect, and requests that no handler has seen are remembered. */
const limits = { leads: 16, effective: 12, sent: 16 };

export interface RequestsOptions {
  readonly random: Random;
  /** How many keys of an agent are in use at a time. */
  readonly keys: number;
  /** All that clients may send at some time. */
  readonly offers: readonly Offer[];
  /** The fields by which agents are keyed. */
  readonly keyFields: ReadonlySet<string>;
  /** A request of this type has changed something. */
  onEffect(offer: Offer): void;
}

/** The requests of one run. */
export class GeneratedRequests {
  readonly #options: RequestsOptions;
  readonly #random: Random;
  readonly #tastes: Tastes;
  readonly #knowledge = new Knowledge((observation) => this.#learn(observation));
  /** By agent and type; also with a phase, or with a field and its source. */
  readonly #scores = new Map<string, Score>();
  /** For each entity, the latest type of request that has changed it. */
  readonly #latest = new WeakMap<Entity, Offer>();
  /** For each agent, the phase of a key without an entity, and how many such keys it was sent. */
  readonly #newPhases = new Map<string, string>();
  readonly #newKeys = new Map<string, number>();
  #leads: Lead[] = [];
  #effective: GeneratedRequest[] = [];
  #sent: GeneratedRequest[] = [];
  /** The number of the latest key that was drawn as unused. */
  #unused: number;
  /** The entity that has changed last. */
  #changed: Entity | undefined;
  /** Must be told of each step of the run. */
  readonly observe: StepObserver = this.#knowledge.observe;

  constructor(options: RequestsOptions) {
    this.#options = options;
    this.#random = options.random;
    this.#tastes = drawTastes(options.random, options.offers);
    this.#unused = Math.max(100, options.keys);
  }

  /**
   * Undefined if no message was found that the schema accepts.
   *
   * @param aim An entity that is in the middle of something.
   */
  next(offers: readonly Offer[], wallNow: number, aim?: Aim): GeneratedRequest | undefined {
    const random = this.#random;
    const isRepeated = random() < (aim === undefined ? this.#tastes.repeatShare : 0.4);
    const drawn = (isRepeated ? this.#repeat(offers, wallNow, aim) : undefined) ??
      this.#drawAmong(this.#choicesFor(offers, aim), wallNow, aim?.key);
    if (drawn !== undefined) this.#sent = [...this.#sent, drawn].slice(-limits.sent);
    return drawn;
  }

  /** Sends a request again that has had an effect, as a second click does; or the same with one field changed. */
  #repeat(
    offers: readonly Offer[],
    wallNow: number,
    aim: Aim | undefined,
  ): GeneratedRequest | undefined {
    const random = this.#random;
    const all = [...this.#effective, ...aim ? this.#sent : []].filter(({ offer, agent, key }) =>
      offers.includes(offer) && !offer.isRead &&
      (aim === undefined || (aim.agent === agent && aim.key === key))
    );
    const earlier = aim !== undefined || random() < 0.5 ? all.at(-1) : pick(random, all);
    if (earlier === undefined) return undefined;
    const { offer, agent, key, message } = earlier;
    const fields = Object.keys(message).filter((field) => field !== "type");
    const changed = random() < 0.5 ? pick(random, fields) : undefined;
    const kept = Object.entries(message).filter(([field]) => field !== changed);
    const entity = changed === offer.keyedBy ? undefined : this.#knowledge.find({ agent, key });
    return this.#draw({ offer, entity, weight: 1 }, wallNow, Object.fromEntries(kept) as Fields);
  }

  #drawAmong(
    choices: readonly Choice[],
    wallNow: number,
    key?: string,
  ): GeneratedRequest | undefined {
    const choice = pickWeighted(this.#random, choices, ({ weight }) => weight);
    if (choice === undefined) return undefined;
    const { offer, offer: { keyedBy }, entity, lead } = choice;
    if (lead !== undefined) lead.uses++;
    const given = entity?.identity[0]?.value ?? key;
    const fixed = keyedBy === undefined || given === undefined ? {} : { [keyedBy]: given };
    const drawn = this.#draw(choice, wallNow, fixed);
    if (drawn !== undefined) return drawn;
    this.#score(`${offer.agent} ${offer.type} ${entity?.phase}`).tries++;
    return this.#drawAmong(choices.filter((each) => each.offer !== offer), wallNow, key);
  }

  #choicesFor(offers: readonly Offer[], aim: Aim | undefined): Choice[] {
    if (aim !== undefined) {
      const entity = this.#knowledge.find(aim);
      return offers.filter(({ agent }) => agent === aim.agent)
        .map((offer) => ({ offer, entity, weight: this.#weightOf(offer, entity) }));
    }
    const choices: Choice[] = [];
    for (const [agent, own] of Map.groupBy(offers, (each) => each.agent)) {
      const entities = this.#knowledge.entitiesOf(agent).toReversed();
      for (const offer of own) {
        for (const [index, entity] of entities.entries()) {
          const share = index < this.#options.keys ? 1 / (1 + index) : 0.1 / index;
          const focus = entity === this.#changed ? this.#tastes.focus : 1;
          choices.push({ offer, entity, weight: share * focus * this.#weightOf(offer, entity) });
        }
        const weight = this.#shareOfNew(offer, entities) * this.#weightOf(offer, undefined);
        choices.push({ offer, entity: undefined, weight });
      }
    }
    for (const lead of this.#leads.filter(({ offer }) => offers.includes(offer))) {
      const { offer, uses } = lead;
      const entity = offer.agent === lead.entity.agent && !isStart(offer) ? lead.entity : undefined;
      const weight = this.#tastes.lead * weightOfType(this.#tastes, offer) *
        (offer.isRead ? 0.2 : 1);
      choices.push({ offer, entity, lead, weight: weight / (1 + 6 * uses * uses) });
    }
    return choices;
  }

  /** How much clients want another entity of an agent, beside these. */
  #shareOfNew({ keyedBy, isOfWorkflow }: Offer, entities: readonly Entity[]): number {
    if (keyedBy === undefined) return entities.length === 0 ? 1 : 0;
    const inUse = entities.filter(({ phase }) => !isOfWorkflow || isOpenPhase(phase));
    return inUse.length < this.#options.keys ? 1 / (1 + inUse.length) : this.#tastes.turnover;
  }

  #weightOf(offer: Offer, entity: Entity | undefined): number {
    const { agent, type, order } = offer;
    const phase = entity?.phase ?? this.#newPhases.get(agent) ?? "";
    const taste = weightOfType(this.#tastes, offer);
    if (offer.isRead) return taste * (entity === undefined ? 0.02 : 0.1);
    if (offer.isOfWorkflow) return taste * weightInRun(offer, entity && phase);
    const { tries, effects } = this.#scores.get(`${agent} ${type} ${phase}`) ?? untried;
    const all = this.#scores.get(`${agent} ${type}`) ?? untried;
    // Authors tend to declare requests in the order of their use.
    const isNext = order === ((entity && this.#latest.get(entity)?.order) ?? -1) + 1;
    const promise = tries === 0 ? 1.5 : (effects + 0.25) / (tries + 0.25);
    return taste * promise * (isNext ? this.#tastes.order : 1) / Math.sqrt(1 + all.effects);
  }

  #draw(
    { offer, entity, lead }: Choice,
    wallNow: number,
    fixed: Fields,
    isRetry = false,
  ): GeneratedRequest | undefined {
    const { agent, type, keyedBy } = offer;
    const random = this.#random;
    const { keyFields } = this.#options;
    const recall = new Recall({
      random,
      knowledge: this.#knowledge,
      keyFields,
      receiver: entity,
      anchor: lead,
      meritOf: (field, source) => {
        const { tries, effects } = this.#scores.get(`${agent} ${type} ${field} ${source}`) ??
          untried;
        return (1 + Math.min(3, 2 * effects)) * (effects + 1) / (tries + 1);
      },
    });
    let newKey: number | undefined;
    let isNumbered: number | undefined;
    const supply: Supply = {
      random,
      wallNow,
      boundaryShare: this.#tastes.boundaryShare,
      wideShare: this.#tastes.wideShare,
      keyFields,
      // Other fields must be able to name another entity.
      key: () =>
        newKey ??
          (recall.wantsUnused
            ? ++this.#unused
            : randomInteger(random, 1, Math.max(2, this.#options.keys))),
      recall: (field) => {
        newKey = undefined;
        if (field.name !== keyedBy) return recall.valueFor(field);
        if (Object.hasOwn(fixed, keyedBy)) return undefined;
        const key = offer.isOfWorkflow && lead === undefined ? undefined : recall.valueFor(field);
        const isNew = key !== undefined && !this.#knowledge.entitiesOf(agent)
          .some((each) => each.key === String(key));
        if (isNew || (key !== undefined && lead !== undefined && !isStart(offer))) return key;
        newKey = isNumbered = this.#newKeys.get(agent) ?? 1;
        return undefined;
      },
    };
    const message = offer.draw(supply, { ...fixed, type }) as AnyMessage | undefined;
    const key = keyedBy === undefined ? undefined : entityKeyOf(fieldsOf(message)[keyedBy]);
    if (message === undefined || (keyedBy !== undefined && key === undefined)) return undefined;
    if (
      isNumbered !== undefined && this.#knowledge.entitiesOf(agent).some((each) => each.key === key)
    ) {
      this.#newKeys.set(agent, isNumbered + 1);
      if (!isRetry) {
        return this.#draw({ offer, entity, weight: 1, ...lead && { lead } }, wallNow, fixed, true);
      }
    }
    // With `force`, a run skips its compensation. No workflow can be right under that.
    const isCancel = offer.isOfWorkflow && type === "cancel";
    const { sources } = recall;
    return { offer, agent, key, sources, message: isCancel ? { type, key: key ?? "" } : message };
  }

  #learn({ entity, message, phase, isNew, hasEffect, hasAnswered, news }: Observation): void {
    const { agent, key } = entity;
    if (isNew && !this.#newPhases.has(agent)) this.#newPhases.set(agent, phase);
    if (hasEffect) this.#changed = entity;
    for (const fact of news) this.#follow({ entity, fact });
    const offer = this.#options.offers.find((each) =>
      each.agent === agent && each.type === message?.type
    );
    if (offer === undefined) return;
    const drawn = this.#sent.find((each) =>
      each.agent === agent && each.key === key && each.message.type === offer.type
    );
    this.#sent = this.#sent.filter((each) => each !== drawn);
    const sources = Array.from(drawn?.sources ?? [], ([field, source]) => ` ${field} ${source}`);
    for (const suffix of ["", ` ${phase}`, ...offer.isRead ? [] : sources]) {
      const score = this.#score(`${agent} ${offer.type}${suffix}`);
      score.tries++;
      if (hasEffect) score.effects++;
    }
    if (drawn !== undefined && !hasAnswered) drawn.isWaiting = true;
    if (!hasEffect) return;
    this.#options.onEffect(offer);
    this.#latest.set(entity, offer);
    if (drawn !== undefined) this.#effective = [...this.#effective, drawn].slice(-limits.effective);
  }

  /** Notes the requests that have a field for a value which a service has given out. */
  #follow({ entity, fact }: Anchor): void {
    const made = fact.filter(({ value }) => this.#knowledge.isMade(value));
    for (const offer of this.#options.offers) {
      const isOwn = offer.agent === entity.agent;
      const takesOne = offer.fields.some((field) =>
        isReference(field, this.#options.keyFields) && !(isOwn && field.name === offer.keyedBy) &&
        made.some(({ subject, value }) =>
          (likenessOf(subjectOf(field.name), subject) > 0.5 || (isOwn && isToken(value))) &&
          fits(field, value)
        )
      );
      if (takesOne) {
        this.#leads = [...this.#leads, { offer, entity, fact, uses: 0 }].slice(-limits.leads);
      }
    }
  }

  #score(name: string): Score {
    return this.#scores.getOrInsertComputed(name, () => ({ ...untried }));
  }
}

type Fields = { readonly [field: string]: Json };

const isStart = ({ isOfWorkflow, type }: Offer) => isOfWorkflow && type === "start";

/**
 * A key runs once, and any signal is recorded. So for a workflow, the effects of earlier requests say little.
 *
 * @param phase Undefined for a key without a run.
 */
function weightInRun(offer: Offer, phase: string | undefined): number {
  if (phase === undefined) return isStart(offer) ? 1 : 0.03;
  if (!isOpenPhase(phase)) return 0.02;
  if (offer.type === "cancel") return 0.4;
  return awaitsSignal(phase, offer.type) ? 5 : 0.1;
}
