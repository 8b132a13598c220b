// Draws numbers and texts for a JSON Schema. Most come from a small set, so that requests collide.
// Some are at the schema's bounds, and some anywhere between them.

import { unlessThrown } from "../../../core/error.ts";
import { pick, type Random, randomInteger, seededRandom } from "../../../core/random.ts";
import { isBirth, isId, isLarge, isTime } from "./field_names.ts";
import { textMatching } from "./pattern.ts";
import { drawBirth, drawDay, drawInstant, formatInstant, type TimeSupply } from "./times.ts";

export type Scalar = string | number;

/** The keywords of JSON Schema 2020-12 for numbers and texts. */
export interface ScalarRule {
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly exclusiveMaximum?: number;
  readonly multipleOf?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly format?: string;
  readonly pattern?: string;
}

/** A place in a schema for a number or a text. */
export interface ScalarSlot {
  /**
   * The field's name. A list's elements have the list's name, and a plain `id` is prefixed with its
   * object's name.
   */
  readonly name: string;
  readonly type: "string" | "integer" | "number";
  readonly rule: ScalarRule;
  /** Set for a top-level field of the value, as opposed to a field of a nested object. */
  readonly isTopLevel?: boolean;
}

/** The randomness, probabilities and known values from which values are drawn. */
export interface ValueSupply extends TimeSupply {
  /** The share of values that are at a bound. */
  readonly boundaryShare: number;
  /** The share of flags that are true; default 0.6. */
  readonly trueShare?: number;
  /** The share of texts that get another spelling; default 0. */
  readonly spellingShare?: number;
  /** The fields by which agents are keyed. */
  readonly keyFields: ReadonlySet<string>;
  /** Draws the number of a key, from 1. */
  key(): number;
  /** A value from earlier in the run; undefined if the field is to get a new one. */
  recall?(field: ScalarSlot): Scalar | undefined;
}

/**
 * A bound this large is that of a machine type, as in `z.int()`, and is not drawn: the sum of two
 * such numbers would overflow.
 */
const boundMax = 2 ** 31 - 1;

/**
 * The largest numbers for unbounded fields. Counts stay smaller, since a handler may loop over one.
 */
const unboundedMax = { count: 10_000, large: 10_000_000 };

const lengthMax = 1000;

export const isName = (field: string, { keyFields }: ValueSupply): boolean =>
  keyFields.has(field) || isId(field);

/** The step between the numbers of a field, and the least and the most of them. */
function rangeOf({ type, rule }: ScalarSlot): { step: number; least: number; most: number } {
  const { multipleOf, exclusiveMinimum = -Infinity, exclusiveMaximum = Infinity } = rule;
  // Fractions are multiples of 0.25, since their sums are exact in floating point.
  const step = multipleOf ?? (type === "integer" ? 1 : 0.25);
  return {
    step,
    least: Math.max(rule.minimum ?? -Infinity, exclusiveMinimum + step),
    most: Math.min(rule.maximum ?? Infinity, exclusiveMaximum - step),
  };
}

/** Whether a field's rule allows a value. Its schema may still refuse that. */
export function fits(field: ScalarSlot, value: Scalar): boolean {
  const { type, rule: { minLength = 0, maxLength = Infinity, multipleOf, format, pattern } } =
    field;
  if (typeof value === "string") {
    return type === "string" && value.length >= minLength && value.length <= maxLength &&
      matches(pattern ?? formatPatterns.get(format), value);
  }
  const { least, most } = rangeOf(field);
  return type !== "string" && value >= least && value <= most &&
    (type === "number" || Number.isInteger(value)) && (!multipleOf || value % multipleOf === 0);
}

/** @param previous The time in an earlier field of the same value. */
export function drawNumber(field: ScalarSlot, supply: ValueSupply, previous?: number): number {
  const { random } = supply;
  const { name, rule, rule: { multipleOf } } = field;
  const { step, least, most } = rangeOf(field);
  const isWithin = (value: number) => value >= least && value <= most;
  if (isTime(name) && isWithin(supply.wallNow)) return drawInstant(supply, previous);
  const isAmount = !isName(name, supply);
  if (isAmount && random() < supply.boundaryShare) {
    const bounds = [least, most, least + step, most - step, 0, -1, step, 100];
    const bound = pick(
      random,
      bounds.filter((each) => isWithin(each) && Math.abs(each) < boundMax),
    );
    if (bound !== undefined) return bound;
  }
  // If the minimum is above 9, as for a price, small numbers are useless, so mostly use the range.
  if (isAmount && random() < (least > 9 ? 0.85 : supply.wideShare)) {
    const spread = drawSpread(field, random);
    if (isWithin(spread)) return spread;
  }
  const count = isAmount ? randomInteger(random, 1, 9) : supply.key();
  if (isWithin(count * (multipleOf ?? 1))) return count * (multipleOf ?? 1);
  if (least > most) {
    return ((rule.minimum ?? rule.exclusiveMinimum ?? 0) +
      (rule.maximum ?? rule.exclusiveMaximum ?? 0)) / 2;
  }
  const offset = (count - 1) % (Math.floor((most - least) / step) + 1) * step;
  if (least <= -boundMax) return Math.floor(most / step) * step - offset;
  return (multipleOf === undefined ? least : Math.ceil(least / step) * step) + offset;
}

/**
 * A number from the whole range of a field: uniform, or with a random number of digits, or round.
 */
function drawSpread(field: ScalarSlot, random: Random): number {
  const { step, least, most } = rangeOf(field);
  const hasLeast = least > -boundMax;
  const hasMost = most < boundMax;
  if (hasLeast && hasMost && random() < 0.5) {
    return randomInteger(random, Math.ceil(least / step), Math.floor(most / step)) * step;
  }
  const isDown = most <= 0 || (least < 0 && random() < 0.15);
  const [near, far] = isDown ? [-most, -least] : [least, most];
  const from = Math.max(0, near);
  const limit = unboundedMax[isLarge(field.name) ? "large" : "count"];
  const to = far < boundMax ? far : from + limit;
  const digitsMax = String(Math.ceil(to - from)).length;
  // Math.pow and Math.log may differ between machines.
  const digits = randomInteger(
    random,
    Math.min(digitsMax, String(Math.floor(from)).length),
    digitsMax,
  );
  const size = from + random() * Math.min(to - from, Number(`1e${digits}`));
  const unit = random() < 0.3 ? Number(`1e${String(Math.floor(size)).length - 1}`) : step;
  // Adding 0 turns -0, which JSON lacks, into 0.
  return Math.round((isDown ? -size : size) / unit) * unit + 0;
}

/** @param previous The time in an earlier field of the same value. */
export function drawText(field: ScalarSlot, supply: ValueSupply, previous?: number): string {
  const { random } = supply;
  const { name, rule: { minLength = 0, maxLength = Infinity, pattern } } = field;
  const key = supply.key();
  for (const format of formatsOf(field)) {
    const formatted = textOfFormat(format, key, isBirth(name), supply, previous);
    if (formatted !== undefined && fits(field, formatted)) return formatted;
  }
  if (!isName(name, supply) && random() < supply.boundaryShare) {
    const longest = "x".repeat(maxLength <= lengthMax ? maxLength : 40);
    const bounds = ["x".repeat(minLength), longest, 'Zoë "7"'];
    const bound = pick(random, bounds.filter((each) => fits(field, each)));
    if (bound !== undefined) return bound;
  }
  let text = `key${key}`.padEnd(minLength, "x").slice(-maxLength);
  if (pattern === undefined) return text;
  // Seed by the key, so that one key gives the same text in every field with this pattern.
  const ofKey = seededRandom(BigInt(key));
  for (let tries = 0; tries < 10 && !fits(field, text); tries++) {
    text = textMatching(pattern, ofKey);
    text = text.padEnd(minLength, text.at(-1));
  }
  return text;
}

/** The formats to try for a field: its own, or what its name and its pattern suggest. */
function formatsOf({ name, rule: { format, pattern } }: ScalarSlot): readonly string[] {
  if (format !== undefined && format !== "regex") return [format];
  if (isTime(name)) return ["date-time", "date"];
  if (/url$/i.test(name)) return ["uri"];
  return pattern === undefined || matches(pattern, "key1") ? [] : ["date", "date-time"];
}

/** The pattern of each format, for the libraries that give a format without a pattern. */
const formatPatterns: ReadonlyMap<string | undefined, string> = new Map([
  ["date", "^\\d{4}-\\d\\d-\\d\\d$"],
  ["date-time", "^\\d{4}-\\d\\d-\\d\\dT"],
  ["email", "^\\S+@\\S+$"],
  ["uri", "^\\w+:\\S+$"],
  ["uuid", "^[\\da-fA-F-]{36}$"],
]);

/** A cache of compiled patterns; undefined for a pattern in another regex dialect. */
const expressions = new Map<string, RegExp | undefined>();

function matches(pattern: string | undefined, text: string): boolean {
  if (pattern === undefined) return true;
  const expression = expressions.getOrInsertComputed(
    pattern,
    () => unlessThrown(() => new RegExp(pattern, /\\p\{/i.test(pattern) ? "u" : "")),
  );
  return expression?.test(text) ?? true; // The schema itself will judge.
}

function textOfFormat(
  format: string,
  key: number,
  isOfBirth: boolean,
  supply: ValueSupply,
  previous: number | undefined,
): string | undefined {
  switch (format) {
    case "date-time":
      return formatInstant(isOfBirth ? drawBirth(supply) : drawInstant(supply, previous));
    case "date":
      return formatInstant(isOfBirth ? drawBirth(supply) : drawDay(supply, previous)).slice(0, 10);
    case "duration":
      return `PT${key}S`;
    case "email":
      return `key${key}@example.com`;
    case "uri":
      return `https://example.com/key${key}`;
    case "uuid":
      return `00000000-0000-4000-8000-${String(key).padStart(12, "0")}`;
  }
}
