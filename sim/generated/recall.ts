// Fills the fields of one request with values from earlier in the run. An id is of little use alone: a quote belongs to
// its listing, and a code to its account. So each value that is chosen draws the later fields towards its own fact.

import { pick, pickWeighted, type Random } from "../../core/random.ts";
import { isCredential, isId, isTime, likenessOf, subjectOf } from "../values/field_names.ts";
import { type Field, fits, type Scalar } from "../values/scalars.ts";
import { dayMs, timeIn } from "../values/times.ts";
import type { Fact, Value } from "./facts.ts";
import type { Entity, Knowledge } from "./knowledge.ts";
import type { Offer } from "./offers.ts";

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
  /** For each field so far, its latest source and value. */
  readonly #chosen = new Map<string, { source: string; value: Scalar | undefined }>();

  constructor(options: RecallOptions) {
    this.#options = options;
    this.#anchors = options.anchor ? [options.anchor] : [];
  }

  /** For each field so far, its name and that of its source. */
  get sources(): string[] {
    return Array.from(this.#chosen, ([field, { source }]) => `${field} from ${source}`);
  }

  /** Undefined if the field is to get a new value. */
  valueFor(field: Field): Scalar | undefined {
    const { random, keyFields, meritOf } = this.#options;
    const isReferring = isReference(field, keyFields);
    const sources = this.#sourcesFor(field, isReferring);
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

  #sourcesFor(field: Field, isReferring: boolean): Map<string, Source> {
    const { knowledge, receiver } = this.#options;
    const want = {
      field,
      subject: subjectOf(field.name),
      isReferring,
      hasTime: isTimeField(field),
    };
    const sources = new Map<string, Source>();
    const add = (entity: Entity, fact: Fact, place: Place, kind: string) => {
      for (const each of fact) {
        const affinity = this.#affinityOf(want, each, place === "other");
        const value = affinity > 0 ? valueAs(field, each.value) : undefined;
        if (value === undefined) continue;
        const name = `${place} ${kind} ${each.subject.join("_")}`;
        const source = sources.getOrInsertComputed(name, () => ({ weight: 0, found: [] }));
        source.weight = Math.max(source.weight, places[place] * affinity);
        source.found.push({ entity, fact, value });
      }
    };
    for (const entity of knowledge.entities) {
      const isAnchored = this.#anchors.some((each) => each.entity === entity);
      const place = entity === receiver ? "receiver" : isAnchored ? "anchor" : "other";
      // A request has the key of its receiver already. Another field, such as `to`, mostly means another entity.
      add(entity, entity.identity, entity === receiver ? "other" : place, "key");
      for (const fact of entity.state) add(entity, fact, place, "state");
      for (const fact of entity.seen) add(entity, fact, place, "message");
    }
    for (const { entity, fact } of this.#anchors) add(entity, fact, "fact", "used");
    return sources;
  }

  /** How well a value suits a field, by their names and forms; 1 for equal names. */
  #affinityOf(want: Want, { subject, value, isPart }: Value, isFar: boolean): number {
    const { field, isReferring } = want;
    const hasTime = timeIn(value) !== undefined;
    if (hasTime || want.hasTime) return hasTime && want.hasTime && !isFar ? 0.15 : 0;
    const likeness = isPart ? 0 : likenessOf(want.subject, subject);
    const { knowledge, offer } = this.#options;
    if (field.name === offer.keyedBy && field.isOfMessage) return likeness > 0.5 ? likeness : 0;
    const origin = knowledge.originOf(value);
    if (!isReferring) {
      if (typeof value === "number" && Math.abs(value) > amountMax) return 0;
      // An amount is often compared with one of the entity's own, such as its balance. A name may be that of a person.
      const byForm = typeof value === "number" ? 0.15 : isToken(value) && !origin ? 0.1 : 0;
      return isFar
        ? Math.max(likeness, typeof value === "number" ? 0 : byForm) / 4
        : Math.max(likeness, byForm);
    }
    if (origin !== undefined && isToken(value)) {
      // What a service has made is of one kind, under whatever name clients have sent it since.
      const first = isPart ? 0 : likenessOf(want.subject, origin);
      if (first > 0.5) return 2 * first;
      const isForOther = offer.fields.some(({ name }) => likenessOf(subjectOf(name), origin) > 0.5);
      return isForOther && !isPart
        ? 0.002
        : isCredential(field.name)
        ? 0.5
        : Math.max(0.03, likeness / 4);
    }
    if (likeness > 0.5) return likeness;
    if (typeof value === "number") {
      return isFar ? likeness : Math.max(likeness, origin ? 0.05 : 0.02);
    }
    if (!isToken(value)) return likeness;
    // Where names differ, as `by` and `owner` do, a format is the better hint.
    const byForm = (field.rule.format ?? field.rule.pattern) === undefined ? 0.08 : 0.15;
    const isUsed = this.#chosen.values().some((each) => each.value === value);
    return Math.max(likeness, byForm) / (isFar ? 2 : 1) / (isUsed ? 10 : 1);
  }
}

type Place = keyof typeof places;

/** A field, and what follows from its name and its rule. */
interface Want {
  readonly field: Field;
  readonly subject: readonly string[];
  readonly isReferring: boolean;
  readonly hasTime: boolean;
}

const isTimeField = ({ name, rule }: Field) => isTime(name) || /^date/.test(rule.format ?? "");

/** A value in the form of a field; undefined if it does not fit. A code may be mailed as a text, and wanted as a number. */
export function valueAs(field: Field, value: Scalar): Scalar | undefined {
  const converted = (typeof value === "string") === (field.type === "string")
    ? value
    : typeof value === "number"
    ? isCredential(field.name) || isId(field.name) ? String(value) : undefined
    : /^\d{1,15}$/.test(value)
    ? Number(value)
    : undefined;
  return converted !== undefined && fits(field, converted) ? converted : undefined;
}

/** Often the value itself, and otherwise one beside it, where a comparison may be off by one. */
function nearby(field: Field, value: Scalar, random: Random): Scalar {
  if (typeof value !== "number" || random() < 0.5) return value;
  const near = timeIn(value) === undefined
    ? pick(random, [value - 1, value + 1, Math.ceil(value / 2), Math.ceil(value * 3 / 4)])
    : value + (pick(random, [-dayMs, -1, 1, dayMs]) ?? 0);
  return near !== undefined && fits(field, near) ? near + 0 : value;
}
