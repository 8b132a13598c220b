// Fills the fields of one request with values from earlier in the run. An id is of little use alone: a quote belongs to
// its listing, and a code to its account. So each value that is chosen draws the later fields towards its own fact.

import { pick, pickWeighted, type Random } from "../../core/random.ts";
import { isCredential, isId, isTime, likenessOf, subjectOf } from "../values/field_names.ts";
import { type Field, fits, type Scalar } from "../values/scalars.ts";
import { dayMs, timeIn } from "../values/times.ts";
import type { Fact, Value } from "./facts.ts";
import type { Entity, Knowledge } from "./knowledge.ts";

/** A fact, and the entity that it is about. */
export interface Anchor {
  readonly entity: Entity;
  readonly fact: Fact;
}

/** The weights of a value by where it is from: a fact that the request uses, that fact's entity, the receiver, or any. */
const places = { fact: 30, anchor: 6, receiver: 4, other: 1 };

/** The weights of a value that is drawn anew: one of the few keys, or one that no request has had. */
const novelties = {
  reference: { few: 0.25, unused: 0.15 },
  other: { few: 5, unused: 2 },
};

/** Sums of answers that are sent again would grow without end. */
const amountMax = 100_000_000;

/** Whether a field is likely to want a value that exists already. */
export function isReference({ name, type, rule }: Field, keyFields: ReadonlySet<string>): boolean {
  if (isTime(name) || /^(date|time|duration)/.test(rule.format ?? "")) return false;
  return keyFields.has(name) || isId(name) || isCredential(name) ||
    (type === "string" && (rule.format ?? rule.pattern) !== undefined);
}

/** Whether a text looks like an id or a code, and not like a word or a sentence. */
export const isToken = (value: Scalar): boolean =>
  typeof value === "string" && /^\S*[\d@]\S*$|^[A-Z]{4,}$|^\w{16,}$/.test(value) &&
  timeIn(value) === undefined;

export interface RecallOptions {
  readonly random: Random;
  readonly knowledge: Knowledge;
  readonly keyFields: ReadonlySet<string>;
  readonly receiver: Entity | undefined;
  readonly anchor?: Anchor | undefined;
  /** How well a source has served a field so far; 1 if it is untried. */
  meritOf(field: string, source: string): number;
}

/** The values that one source has for a field, the latest last. */
interface Source {
  weight: number;
  readonly found: (Anchor & { readonly value: Scalar })[];
}

export class Recall {
  /** For each field so far, the name of its source. */
  readonly sources = new Map<string, string>();
  /** Whether the latest field is to get a key that no request has had. */
  wantsUnused = false;
  readonly #options: RecallOptions;
  readonly #anchors: Anchor[];

  constructor(options: RecallOptions) {
    this.#options = options;
    this.#anchors = options.anchor ? [options.anchor] : [];
  }

  /** Undefined if the field is to get a new value. */
  valueFor(field: Field): Scalar | undefined {
    const { random, keyFields, meritOf } = this.#options;
    const isOfOthers = isReference(field, keyFields);
    const sources = this.#sourcesFor(field, isOfOthers);
    for (const [name, weight] of Object.entries(novelties[isOfOthers ? "reference" : "other"])) {
      sources.set(name, { weight, found: [] });
    }
    const [name = "few", { found = [] } = {}] = pickWeighted(
      random,
      [...sources],
      ([name, { weight }]) => weight * meritOf(field.name, name),
    ) ??
      [];
    this.sources.set(field.name, name);
    this.wantsUnused = name === "unused";
    const chosen = random() < 0.5 ? found.at(-1) : pick(random, found);
    if (chosen === undefined) return undefined;
    if (isOfOthers) this.#anchors.push(chosen);
    return isOfOthers ? chosen.value : nearby(field, chosen.value, random);
  }

  #sourcesFor(field: Field, isOfOthers: boolean): Map<string, Source> {
    const { knowledge, receiver } = this.#options;
    const subject = subjectOf(field.name);
    const sources = new Map<string, Source>();
    const add = (entity: Entity, fact: Fact, place: keyof typeof places, kind: string) => {
      for (const each of fact) {
        const value = convert(field, each.value);
        if (value === undefined) continue;
        const affinity = this.#affinityOf(field, subject, isOfOthers, each, place === "other");
        if (affinity === 0 || !fits(field, value)) continue;
        const isMade = isOfOthers && knowledge.isMade(each.value);
        const name = `${place} ${kind} ${each.subject.join("_")}`;
        const source = sources.getOrInsertComputed(name, () => ({ weight: 0, found: [] }));
        source.weight = Math.max(source.weight, places[place] * affinity * (isMade ? 2 : 1));
        source.found.push({ entity, fact, value });
      }
    };
    for (const entity of knowledge.entities) {
      const place = entity === receiver
        ? "receiver"
        : this.#anchors.some((each) => each.entity === entity)
        ? "anchor"
        : "other";
      // A request has the key of its receiver already. Another field, such as `to`, mostly means another entity.
      add(entity, entity.identity, entity === receiver ? "other" : place, "key");
      for (const fact of entity.state) add(entity, fact, place, "state");
      for (const fact of entity.seen) add(entity, fact, place, "message");
    }
    for (const { entity, fact } of this.#anchors) add(entity, fact, "fact", "");
    return sources;
  }

  /** From 0 to 1: how well a value suits a field, by their names and forms. */
  #affinityOf(
    { name, rule }: Field,
    subject: readonly string[],
    isOfOthers: boolean,
    { subject: other, value, isPart }: Value,
    isFar: boolean,
  ): number {
    const hasTime = timeIn(value) !== undefined;
    if (hasTime !== (isTime(name) || /^date/.test(rule.format ?? ""))) return 0;
    if (typeof value === "number" && !hasTime && Math.abs(value) > amountMax && !isOfOthers) {
      return 0;
    }
    const likeness = isPart ? 0 : likenessOf(subject, other);
    if (hasTime) return isFar ? 0 : 0.15;
    if (typeof value === "number") {
      // An amount is often compared with one of the entity's own, such as its balance.
      return isFar && !isOfOthers
        ? likeness / 4
        : Math.max(likeness, isFar ? 0 : isOfOthers ? 0.02 : 0.15);
    }
    if (!isToken(value)) return isOfOthers || !isFar ? likeness : likeness / 4;
    const isMade = this.#options.knowledge.isMade(value);
    // Where names differ, as `by` and `owner` do, a format is the better hint.
    const hasForm = (rule.format ?? rule.pattern) !== undefined;
    const byForm = !isOfOthers ? 0.1 : isMade && isCredential(name) ? 0.5 : hasForm ? 0.15 : 0.08;
    return Math.max(likeness, isFar ? byForm / 2 : byForm);
  }
}

/** A code that was mailed as a text may come back as a number, and the other way round. */
function convert({ name, type }: Field, value: Scalar): Scalar | undefined {
  if ((typeof value === "string") === (type === "string")) return value;
  if (typeof value === "number") return isCredential(name) ? String(value) : undefined;
  return /^\d{1,15}$/.test(value) ? Number(value) : undefined;
}

/** Often the value itself, and otherwise one beside it, where a comparison may be off by one. */
function nearby(field: Field, value: Scalar, random: Random): Scalar {
  if (typeof value !== "number" || random() < 0.5) return value;
  const near = timeIn(value) === undefined
    ? pick(random, [value - 1, value + 1, Math.ceil(value / 2), Math.ceil(value * 3 / 4)])
    : value + (pick(random, [-dayMs, -1, 1, dayMs]) ?? 0);
  return near !== undefined && fits(field, near) ? near + 0 : value;
}
