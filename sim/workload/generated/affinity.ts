// Scores how well a value from earlier in a run suits a field of a request, by the names of their
// fields and the form of the value.

import { isCredential, isId, isTime, likenessOf, subjectOf } from "../values/field_names.ts";
import { fits, type Scalar, type ScalarSlot } from "../values/scalars.ts";
import { timeIn } from "../values/times.ts";
import type { FactValue } from "./facts.ts";
import type { Habits } from "./habits.ts";
import type { Offer } from "./offers.ts";

/** A request field that needs a value, with what its name and its schema say about that value. */
export interface Want {
  readonly field: ScalarSlot;
  readonly subject: readonly string[];
  /** A `reference` probably needs a value that exists already. The `key` names the receiver. */
  readonly kind: "key" | "reference" | "time" | "other";
  /** The subject (see `subjectOf`) of each field of the request. */
  readonly subjects: readonly (readonly string[])[];
}

/** A known value that could fill a field. */
export interface FieldCandidate extends FactValue {
  /**
   * The subject of the field in which the value first appeared, if a service generated the value.
   */
  readonly origin: readonly string[] | undefined;
  /** Whether the value's entity is unrelated to the request so far. */
  readonly isFar: boolean;
  /** Whether another field of the request already has this value. */
  readonly isUsed: boolean;
}

/** Two subjects whose likeness is above this count as the same. */
export const likenessMin = 0.5;

/**
 * The largest amount that is reused. Totals that are sent back would otherwise grow without end.
 */
const amountMax = 100_000_000;

export function wantOf(field: ScalarSlot, offer: Offer, keyFields: ReadonlySet<string>): Want {
  const kind = field.isTopLevel && field.name === offer.keyedBy ? "key" : kindOf(field, keyFields);
  const subjects = offer.fields.map(({ name }) => subjectOf(name));
  return { field, subject: subjectOf(field.name), kind, subjects };
}

export function kindOf(field: ScalarSlot, keyFields: ReadonlySet<string>): Want["kind"] {
  const { name, type, rule: { format = "" } } = field;
  if (isTime(name) || format.startsWith("date")) return "time";
  if (format === "time" || format === "duration") return "other";
  const isNamed = keyFields.has(name) || isId(name) || isCredential(name);
  return isNamed || (type === "string" && hasForm(field)) ? "reference" : "other";
}

const hasForm = ({ rule }: ScalarSlot) => (rule.format ?? rule.pattern) !== undefined;

/** Whether a text looks like an id or a code, and not like a word or a sentence. */
export const isToken = (value: Scalar): boolean =>
  typeof value === "string" && !/\s/.test(value) && /[\d@]|^[A-Z]{4,}$|^\w{16,}$/.test(value) &&
  timeIn(value) === undefined;

/** How likely a field with this subject wants a value. One that is just named `id` wants that of any row. */
export const likenessTo = (wanted: readonly string[], { subject, isRowId }: FactValue): number =>
  isRowId && wanted.length === 0 ? 1 : likenessOf(wanted, subject);

/**
 * How well a value suits a field: 0 if it is useless, 1 if it came from a field of the same name.
 */
export function affinityOf(want: Want, candidate: FieldCandidate, habits: Habits): number {
  const { value, origin, isPart, isFar } = candidate;
  if ((timeIn(value) !== undefined) !== (want.kind === "time")) return 0;
  const likeness = isPart ? 0 : likenessTo(want.subject, candidate);
  switch (want.kind) {
    case "time":
      return isFar ? 0 : 0.15;
    case "key":
      return likeness > likenessMin && !candidate.isRowId ? likeness : 0;
    case "other":
      return affinityToOther(candidate, likeness, habits);
    case "reference":
      return origin !== undefined && isToken(value)
        ? affinityOfGenerated(want, origin, isPart ? undefined : likeness)
        : affinityToReference(want, candidate, likeness, habits);
  }
}

/**
 * The affinity to a field of kind `other`. An amount is often compared with one that its entity
 * holds, such as a balance. A plain text may name a person.
 */
function affinityToOther(
  { value, origin, isFar }: FieldCandidate,
  likeness: number,
  habits: Habits,
): number {
  if (typeof value === "string") {
    return Math.max(likeness, isToken(value) && origin === undefined ? 0.1 : 0) / (isFar ? 4 : 1);
  }
  if (Math.abs(value) > amountMax) return 0;
  return isFar ? likeness / 4 : Math.max(likeness, 0.15) * habits.knownAmount;
}

/**
 * The affinity of an id that a service has generated. The name under which the id first appeared
 * decides its kind, whatever fields clients have sent it in since.
 *
 * @param likeness The likeness of the id's latest field name to the wanted one; undefined if the id
 * was cut out of a longer text.
 */
function affinityOfGenerated(
  want: Want,
  origin: readonly string[],
  likeness: number | undefined,
): number {
  if (likeness !== undefined) {
    const first = likenessOf(want.subject, origin);
    if (first > likenessMin) return 2 * first;
    if (want.subjects.some((other) => likenessOf(other, origin) > likenessMin)) return 0.002;
  }
  return isCredential(want.field.name) ? 0.5 : Math.max(0.03, (likeness ?? 0) / 4);
}

function affinityToReference(
  want: Want,
  candidate: FieldCandidate,
  likeness: number,
  habits: Habits,
): number {
  const { value, origin, isFar, isUsed } = candidate;
  // The id of a row means nothing to another entity.
  if (likeness > likenessMin) return isFar && candidate.isRowId ? likeness / 10 : likeness;
  if (typeof value === "number") return isFar ? likeness : Math.max(likeness, origin ? 0.05 : 0.02);
  if (!isToken(value)) return likeness;
  // Where names differ, as `by` and `owner` do, a format is the better hint.
  const byForm = (hasForm(want.field) ? 0.35 : 0.15) * habits.otherName;
  return Math.max(likeness, byForm) * (isFar ? 0.5 : 1) * (isUsed ? habits.sameValue : 1);
}

/**
 * Converts a value to the type of a field; undefined if it does not fit. For example, a code may be
 * emailed as a text and wanted as a number.
 */
export function valueAs(field: ScalarSlot, value: Scalar): Scalar | undefined {
  let converted = value;
  if (typeof value === "string") {
    if (field.type !== "string" && /^\d{1,15}$/.test(value)) converted = Number(value);
  } else if (field.type === "string" && (isCredential(field.name) || isId(field.name))) {
    converted = String(value);
  }
  return fits(field, converted) ? converted : undefined;
}
