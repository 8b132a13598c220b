// Chooses the requests of a generated workload. Uniform draws seldom get an entity past its first
// states. So clients prefer the entities that have just changed, try the requests that are untried
// in their phases, repeat what has had an effect, and use the values that a service gives out. They
// learn within one run only, so that the seed alone reproduces a run.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { pick, pickWeighted } from "../../../core/random.ts";
import type { StepObserver } from "../../checks/purity/step_checks.ts";
import type { FieldValues } from "../values/attempts.ts";
import { acceptedVariant } from "./accepted.ts";
import { Composer, type GeneratedRequest, type RequestOutline } from "./composer.ts";
import { drawHabits, type Habits, weightOfType } from "./habits.ts";
import { Knowledge, type KnownEntity, type Observation, type RequestTarget } from "./knowledge.ts";
import { type Lead, Leads } from "./leads.ts";
import { isStart, type Offer } from "./offers.ts";
import { awaitsSignal, isOpenPhase } from "./phase.ts";
import {
  type EntityReference,
  type EntitySubjects,
  Favourites,
  referencesOf,
  type Referent,
  referentsOf,
} from "./references.ts";
import { Scores } from "./scores.ts";
import type { RequestSources } from "./recall.ts";

/** A candidate for the next request. Without `entity`, it goes to a key that has no entity yet. */
interface Choice {
  readonly offer: Offer;
  readonly entity: KnownEntity | undefined;
  readonly weight: number;
  readonly lead?: Lead;
  /** An entity of another agent that the request is to name. */
  readonly named?: KnownEntity;
}

/** How many requests are remembered: those that had an effect, and those not yet handled. */
const limits = { effective: 12, sent: 16 };

/** The share of requests to a busy entity that repeat the previous one, as a double click does. */
const secondClickShare = 0.4;

/** The share of awaited signals that are sent as first drawn, and how often any other is redrawn. */
const refusedShare = 0.2;
const redrawsMax = 5;

/** A type of request gains weight while it is not chosen, for up to this many requests. */
const waitedMax = 40;

/** The factor on the weight of a request that is avoided in a deep run (see `Habits.isDeep`). */
const avoided = 0.002;

/**
 * A type of request loses weight once it has only overwritten values this many times, as one that
 * changes a setting does. In a focused run, it also does once it has changed nothing this many
 * times more often than something.
 */
const tolerated = { overwrites: 3, refusals: 4 };

/** The factor on the weight of a type of request that has wasted more tries than are tolerated. */
const factorAfter = (surplus: number): number => Math.max(0.05, 1 / (1 + Math.max(0, surplus)));

export interface RequestsOptions extends Omit<RequestSources, "habits" | "knowledge" | "scores"> {
  readonly subjects: EntitySubjects;
  /** Called when a request of this type has changed something. */
  onEffect(offer: Offer): void;
}

/** The requests of one run. */
export class GeneratedRequests {
  readonly #options: RequestsOptions;
  readonly #habits: Habits;
  readonly #knowledge = new Knowledge((observation) => this.#learn(observation));
  readonly #scores = new Scores();
  readonly #leads: Leads;
  readonly #depth: Depth | undefined;
  readonly #composer: Composer;
  readonly #references: ReadonlyMap<Offer, readonly EntityReference[]>;
  readonly #favourites: Favourites | undefined;
  /** For each entity, the latest type of request that has changed it. */
  readonly #latest = new WeakMap<KnownEntity, Offer>();
  /** For each agent, the phase of a key without an entity. */
  readonly #firstPhases = new Map<string, string>();
  #effective: readonly GeneratedRequest[] = [];
  #sent: readonly GeneratedRequest[] = [];
  /** How many requests were made, and that count at the last request of each type. */
  #count = 0;
  readonly #chosenAt = new Map<Offer, number>();
  /** The entity that has changed last. */
  #changed: KnownEntity | undefined;
  /** Learns from a handler's step. It must be called for each step of the run. */
  readonly observe: StepObserver = this.#knowledge.observe;

  constructor(options: RequestsOptions) {
    const { random, offers, keyFields, subjects } = this.#options = options;
    this.#references = new Map(
      offers.map((offer) => [offer, referencesOf(offer, subjects, keyFields)]),
    );
    const canFocus = this.#references.values().some((each) => each.length > 0);
    const habits = this.#habits = drawHabits(random, offers, canFocus);
    if (habits.isFocused) this.#favourites = new Favourites(random, this.#knowledge);
    const shared = { ...options, habits, knowledge: this.#knowledge, scores: this.#scores };
    if (habits.isDeep) this.#depth = new Depth(shared);
    this.#leads = new Leads(offers, keyFields);
    this.#composer = new Composer(shared);
  }

  get isDeep(): boolean {
    return this.#habits.isDeep;
  }

  /**
   * Generates the next request; undefined if no message was found that the schema accepts.
   *
   * @param wanted The entity to ask, because it is waiting for something or is near an alarm.
   */
  next(
    offers: readonly Offer[],
    wallNow: number,
    wanted?: RequestTarget,
  ): GeneratedRequest | undefined {
    const aim = wanted && this.#isWorthAsking(offers, wanted) ? wanted : undefined;
    const repeatShare = aim && !aim.isAtDeadline ? secondClickShare : this.#habits.repeatShare;
    let request = this.#options.random() < repeatShare
      ? this.#repeat(offers, wallNow, aim)
      : undefined;
    if (request === undefined) {
      const all = aim ? this.#choicesAt(offers, aim) : this.#choices(offers);
      const choices = aim?.isAtDeadline ? all : all.map((each) => this.#weighedForDepth(each));
      request = this.#choose(choices, wallNow, aim?.key);
    }
    if (request === undefined) return undefined;
    this.#sent = [...this.#sent, request].slice(-limits.sent);
    this.#chosenAt.set(request.offer, ++this.#count);
    return request;
  }

  /** Forgets the effect of a request that was rolled back because a unique value was taken. */
  retract(message: AnyMessage): void {
    const request = this.#effective.find((each) => each.message === message);
    this.#effective = this.#effective.filter((each) => each !== request);
    if (request?.created !== undefined) this.#knowledge.forget(request.created);
  }

  /** Whether to ask a target. An agent that only has settings would use up many requests. */
  #isWorthAsking(offers: readonly Offer[], { agent }: RequestTarget): boolean {
    const writes = offers.filter(({ isRead }) => !isRead);
    const own = writes.filter((offer) => offer.agent === agent);
    const bestOf = (all: readonly Offer[]) => Math.max(...all.map((each) => this.#freshness(each)));
    const share = own.length === 0 ? 1 : bestOf(own) / bestOf(writes);
    return share >= 1 || this.#options.random() < share;
  }

  /** The factor on the weight of a type of request, which falls as it keeps overwriting values. */
  #freshness(offer: Offer): number {
    return factorAfter(this.#scores.of(offer, "overwrites").effects - tolerated.overwrites);
  }

  /** The weight of a choice, less what its type has wasted. */
  #netWeightOf({ offer, lead, weight }: Choice): number {
    const { tries, effects } = this.#scores.of(offer);
    const mayTire = this.#habits.isFocused && !offer.isRead && !this.#isFront(offer) &&
      (lead === undefined || lead.isOfKey);
    const surplus = mayTire ? tries - 2 * effects - tolerated.refusals : 0;
    return weight * this.#freshness(offer) * factorAfter(surplus);
  }

  /** Repeats a request that has had an effect, either unchanged or with one field drawn anew. */
  #repeat(
    offers: readonly Offer[],
    wallNow: number,
    aim: RequestTarget | undefined,
  ): GeneratedRequest | undefined {
    const { random } = this.#options;
    const all = [...this.#effective, ...aim ? this.#sent : []].filter(({ offer, agent, key }) =>
      offers.includes(offer) && !offer.isRead &&
      (aim === undefined || (aim.agent === agent && aim.key === key))
    );
    const earlier = aim !== undefined || random() < 0.5 ? all.at(-1) : pick(random, all);
    if (earlier === undefined) return undefined;
    const { offer, message } = earlier;
    const fields = Object.keys(message).filter((field) => field !== "type");
    const changed = random() < 0.5
      ? (isStart(offer) ? offer.keyedBy : pick(random, fields))
      : undefined;
    const fixed = Object.fromEntries(
      Object.entries(message).filter(([field]) => field !== changed),
    );
    const isElsewhere = changed !== undefined && changed === offer.keyedBy;
    if (isElsewhere && this.#isFull(offer)) return undefined;
    const entity = isElsewhere ? undefined : this.#knowledge.find(earlier);
    return this.#composer.compose({ offer, entity, fixed: fixed as FieldValues }, wallNow);
  }

  #choose(choices: readonly Choice[], wallNow: number, key?: string): GeneratedRequest | undefined {
    const choice = pickWeighted(this.#options.random, choices, (each) => this.#netWeightOf(each));
    if (choice === undefined) return undefined;
    const { offer, offer: { keyedBy }, entity, lead, named } = choice;
    const given = entity?.identity[0]?.value ?? this.#sentKey(offer, named ? undefined : key);
    const fixed = keyedBy === undefined || given === undefined ? {} : { [keyedBy]: given };
    const outline = { offer, entity, fixed, anchor: lead, referents: this.#referentsOf(choice) };
    const request = this.#composeAccepted(outline, wallNow);
    if (request !== undefined) {
      this.#leads.use(offer, request.message, lead);
      return request;
    }
    // No valid message was found. That search is slow and likely to fail again, so lower the score.
    this.#scores.add(offer, `in ${this.#phaseOf(offer, entity)}`, false);
    return this.#choose(choices.filter((each) => each.offer !== offer), wallNow, key);
  }

  /** Mostly looks for a signal that its run accepts, so that runs get past approvals. */
  #composeAccepted(outline: RequestOutline, wallNow: number): GeneratedRequest | undefined {
    const { entity } = outline;
    const first = this.#composer.compose(outline, wallNow);
    if (entity?.expectation === undefined || this.#options.random() < refusedShare) return first;
    let request = first;
    for (let left = redrawsMax; left > 0 && request !== undefined; left--) {
      const fixed = acceptedVariant(request.message, entity) as FieldValues | undefined;
      if (fixed === request.message) return request;
      request = this.#composer.compose({ ...outline, ...fixed && { fixed } }, wallNow);
    }
    return request ?? first;
  }

  #referentsOf({ offer, entity, lead, named }: Choice): Map<string, Referent> | undefined {
    // A lead brings the values that belong to it.
    if (lead !== undefined || (named ?? this.#favourites) === undefined) return undefined;
    const entityOf = (agent: string) =>
      agent === named?.agent ? named : this.#favourites?.pick(agent);
    return referentsOf(this.#references.get(offer) ?? [], entityOf, entity, this.#options.random);
  }

  /**
   * Whether a type of request creates an entity that calls another agent, and names an entity of
   * one. It is taken to do so until it has been tried.
   */
  #isFront(offer: Offer): boolean {
    if (offer.isRead || !this.#references.get(offer)?.length) return false;
    const { tries, effects } = this.#scores.of(offer, "creates and calls");
    return tries === 0 || effects > 0;
  }

  /** A key as the latest request to it had it, since that may be a number and not a text. */
  #sentKey(
    { agent, keyedBy = "" }: Offer,
    key: string | undefined,
  ): FieldValues[string] | undefined {
    if (key === undefined) return undefined;
    const sent = this.#sent.findLast((each) => each.agent === agent && each.key === key);
    return sent?.message[keyedBy] ?? key;
  }

  /**
   * The choices for a target, for the entities that its state names, and for new entities that
   * would call it. Clients often reach a workflow run only through the entity that has started it.
   */
  #choicesAt(offers: readonly Offer[], aim: RequestTarget): Choice[] {
    const entity = this.#knowledge.find(aim);
    const named = [aim.key, ...entity?.state.flat().map(({ value }) => String(value)) ?? []];
    return offers.flatMap((offer): Choice[] => {
      if (offer.agent === aim.agent) {
        return [{ offer, entity, weight: this.#weightOf(offer, entity) }];
      }
      const choices: Choice[] = this.#knowledge.entitiesOf(offer.agent)
        .filter(({ key }) => named.includes(key))
        .map((entity) => ({ offer, entity, weight: 0.2 * this.#weightOf(offer, entity) }));
      const namesIt = this.#references.get(offer)?.some(({ agent }) => agent === aim.agent);
      if (entity === undefined || !namesIt || !this.#isFront(offer)) return choices;
      const weight = 0.5 * this.#weightOf(offer, undefined);
      return [...choices, { offer, entity: undefined, named: entity, weight }];
    });
  }

  #choices(offers: readonly Offer[]): Choice[] {
    const choices: Choice[] = [];
    for (const offer of offers) {
      const entities = this.#knowledge.entitiesOf(offer.agent).toReversed();
      for (const [index, entity] of entities.entries()) {
        const share = index < this.#options.keys ? 1 / (1 + index) : 0.1 / index;
        const focus = entity === this.#changed ? this.#habits.recentEntityWeight : 1;
        choices.push({ offer, entity, weight: share * focus * this.#weightOf(offer, entity) });
      }
      const weight = this.#shareOfNew(offer, entities) * this.#weightOf(offer, undefined);
      choices.push({ offer, entity: undefined, weight });
    }
    for (const lead of this.#leads.among(offers)) {
      const { offer, uses, isOfKey } = lead;
      const entity = offer.agent === lead.entity.agent && !isStart(offer) ? lead.entity : undefined;
      const habit = weightOfType(this.#habits, offer) * (isOfKey ? 0.5 : this.#habits.leadWeight);
      const weight = habit * (offer.isRead ? 0.1 : 1) * this.#rarityOf(offer) /
        (1 + 30 * uses * uses * uses);
      choices.push({ offer, entity, lead, weight });
    }
    // No type may crowd out the others for long.
    return choices.map((choice) => {
      const waited = this.#count - (this.#chosenAt.get(choice.offer) ?? 0);
      const share = choice.offer.isRead ? 1 : 1 + Math.min(waited, waitedMax) / 8;
      return { ...choice, weight: choice.weight * share };
    });
  }

  #isFull(offer: Offer): boolean {
    if (this.#habits.isFocused && this.#isFront(offer)) return false;
    return this.#depth?.areEnough(this.#knowledge.entitiesOf(offer.agent), this.#count) === true;
  }

  /** Lowers the weight of a choice that a deep run avoids. */
  #weighedForDepth(choice: Choice): Choice {
    const { offer, entity, weight } = choice;
    const isAvoided = entity ? this.#depth?.spares(entity, offer) : this.#isSurplus(choice);
    return isAvoided ? { ...choice, weight: weight * avoided } : choice;
  }

  /** Whether a request is likely to create one entity too many. A lead may name an existing one. */
  #isSurplus({ offer, lead }: Choice): boolean {
    if (!this.#isFull(offer)) return false;
    return lead === undefined || (lead.isOfKey && this.#scores.of(offer, "to none").effects > 0);
  }

  #rarityOf(offer: Offer): number {
    return 1 / Math.sqrt(1 + this.#scores.of(offer).effects);
  }

  /** The weight of creating another entity of an agent that already has `entities`. */
  #shareOfNew(offer: Offer, entities: readonly KnownEntity[]): number {
    const { keyedBy, isOfWorkflow } = offer;
    if (keyedBy === undefined) return entities.length === 0 ? 1 : 0;
    const { isFocused, frontWeight } = this.#habits;
    // A front agent needs a new key for each call, so its entities are not limited.
    if (isFocused && this.#isFront(offer)) return frontWeight / weightOfType(this.#habits, offer);
    const inUse = entities.filter(({ phase }) => !isOfWorkflow || isOpenPhase(phase));
    return inUse.length < this.#options.keys ? 1 / (1 + inUse.length) : this.#habits.turnover;
  }

  #phaseOf({ agent }: Offer, entity: KnownEntity | undefined): string {
    return entity?.phase ?? this.#firstPhases.get(agent) ?? "";
  }

  #weightOf(offer: Offer, entity: KnownEntity | undefined): number {
    const habit = weightOfType(this.#habits, offer);
    if (offer.isRead) {
      const { tries } = this.#scores.of(offer, `in ${this.#phaseOf(offer, entity)}`);
      return habit * (entity === undefined ? 0.02 : offer.isOfWorkflow ? 0.04 : 0.2) / (1 + tries);
    }
    const rarity = this.#rarityOf(offer);
    if (offer.isOfWorkflow) return habit * weightInRun(offer, entity?.phase, rarity);
    const { tries, effects } = this.#scores.of(offer, `in ${this.#phaseOf(offer, entity)}`);
    // A request that creates an entity is refused in all later phases.
    const later = this.#scores.of(offer, entity === undefined ? "to none" : "to existing");
    const promise = tries === 0
      ? 1.5 * Math.sqrt((later.effects + 0.5) / (later.tries + 0.5))
      : (effects + 0.25) / (tries + 0.25);
    // Authors tend to declare requests in the order of their use.
    const isNext = offer.order === ((entity && this.#latest.get(entity)?.order) ?? -1) + 1;
    return habit * promise * rarity *
      (isNext ? this.#habits.nextRequestWeight * (entity ? 1 : 3) : 1);
  }

  #learn(observation: Observation): void {
    const { entity, message, phase, isNew, hasEffect, hasAnswered, hasCalled, news } = observation;
    const { agent, key } = entity;
    if (isNew) this.#firstPhases.getOrInsert(agent, phase);
    if (hasEffect) this.#changed = entity;
    if (hasEffect && entity.phase !== phase) this.#leads.addKey(entity);
    for (const each of news) this.#leads.add(entity, each);
    const offer = this.#options.offers.find((each) =>
      each.agent === agent && each.type === message?.type
    );
    if (offer === undefined) return;
    const request = this.#sent.find((each) =>
      each.agent === agent && each.key === key && each.offer.type === offer.type
    );
    this.#sent = this.#sent.filter((each) => each !== request);
    // Do not score the sources of values for reads and workflows: a read has no effect, and a run
    // starts, whatever the fields are.
    const sources = offer.isRead || offer.isOfWorkflow ? [] : request?.sources ?? [];
    const receiver = phase === this.#firstPhases.get(agent) ? "to none" : "to existing";
    for (const when of ["", `in ${phase}`, receiver, ...sources]) {
      this.#scores.add(offer, when, hasEffect);
    }
    if (isNew) this.#scores.add(offer, "creates and calls", hasCalled);
    this.#scores.add(offer, "overwrites", observation.isOverwrite);
    if (request !== undefined && !hasAnswered) request.isWaiting = true;
    if (!hasEffect) return;
    this.#options.onEffect(offer);
    this.#latest.set(entity, offer);
    this.#depth?.learn(offer, observation);
    if (request !== undefined && (isNew || this.#freshness(offer) === 1)) {
      if (isNew) request.created = entity;
      this.#effective = [...this.#effective, request].slice(-limits.effective);
    }
  }
}

/**
 * The weight of a request to a workflow. Each key runs once, and most signals are recorded, so what
 * a run waits for is a better guide than earlier effects.
 *
 * @param phase Undefined for a key without a run.
 */
function weightInRun(offer: Offer, phase: string | undefined, rarity: number): number {
  if (phase === undefined) return isStart(offer) ? rarity * rarity : 0.02;
  if (!isOpenPhase(phase)) return 0.01;
  if (offer.type === "cancel") return 0.3 * rarity;
  return awaitsSignal(phase, offer.type) ? Math.max(1, 6 * rarity) : 0.1;
}

/** The limit on an agent's entities grows by one after this many requests. */
const requestsPerEntity = 30;

/** The share of entities that are shielded from a type of request that would end them early. */
const sparedShare = 0.7;

/**
 * Limits the clients of a deep run (see `Habits.isDeep`) to few entities, and keeps those alive.
 * Clients that try every request would cancel each entity long before its first deadline.
 */
class Depth {
  readonly #options: RequestSources;
  /** For each type of request, its latest effect on an entity that existed. */
  readonly #effects = new Map<Offer, { readonly phase: string; readonly endsWait: boolean }>();
  readonly #spared = new Map<KnownEntity, Map<Offer, boolean>>();

  constructor(options: RequestSources) {
    this.#options = options;
  }

  /** Records the effect of a request. Call it for each request that has had one. */
  learn(offer: Offer, { entity: { phase }, isNew, endsWait }: Observation): void {
    if (!isNew) this.#effects.set(offer, { phase, endsWait });
  }

  /**
   * Whether an agent has enough live entities after this many requests. At least two are allowed,
   * so that they can compete.
   */
  areEnough(entities: readonly KnownEntity[], requests: number): boolean {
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

  /**
   * Whether an entity gets this type of request only around its alarms, as it would end it early.
   */
  spares(entity: KnownEntity, offer: Offer): boolean {
    const effect = this.#effects.get(offer);
    const cutsShort = effect && (effect.endsWait || this.#isFinal(offer.agent, effect.phase));
    return cutsShort === true && this.#spared.getOrInsertComputed(entity, () => new Map())
      .getOrInsertComputed(offer, () => this.#options.random() < sparedShare);
  }
}
