// Draws numbers and texts for a JSON Schema. Most are from a few, so that requests meet; some are at its bounds.

import { pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { textMatching } from "./pattern.ts";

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

/** What values are drawn from. */
export interface Supply {
  readonly random: Random;
  readonly wallNow: number;
  /** The share of values that are at a bound. */
  readonly boundaryShare: number;
  /** The fields by which agents are keyed. */
  readonly keyFields: ReadonlySet<string>;
  /** Draws the number of a key, from 1. */
  key(): number;
  /** Now and then, a value of this type from earlier in the run. */
  recall?(field: string, type: "string" | "number"): string | number | undefined;
}

/** A bound from here on is that of a machine type, as in `z.int()`. The sum of two such numbers would overflow. */
const boundMax = 2 ** 31 - 1;

const lengthMax = 1000;

const timeWords =
  /(^|_)(at|until|when|deadline|due|time|timestamp|date|expires|expiry|not_before)(_ms)?$/;
const idWords = /(^|_)(id|key|to|from|by)s?$/;
const aheadMs = [-1000, 0, 50, 500, 5000, 60_000, 3_600_000, 86_400_000];

const wordsOf = (field: string) => field.replace(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase();

/** Whether the name of a field says that it has a time of day. */
export const isTime = (field: string): boolean => timeWords.test(wordsOf(field));

const isName = (field: string, { keyFields }: Supply) =>
  keyFields.has(field) || idWords.test(wordsOf(field));

const drawTime = ({ random, wallNow }: Supply) =>
  Math.floor(wallNow) + (pick(random, aheadMs) ?? 0);

export function drawNumber(
  rule: ScalarRule,
  isWhole: boolean,
  field: string,
  supply: Supply,
): number {
  const { random } = supply;
  const { multipleOf, exclusiveMinimum = -Infinity, exclusiveMaximum = Infinity } = rule;
  // Sums of quarters are exact.
  const step = multipleOf ?? (isWhole ? 1 : 0.25);
  const least = Math.max(rule.minimum ?? -Infinity, exclusiveMinimum + step);
  const most = Math.min(rule.maximum ?? Infinity, exclusiveMaximum - step);
  const fits = (value: number) => value >= least && value <= most;
  if (isTime(field) && fits(supply.wallNow)) return drawTime(supply);
  if (!isName(field, supply) && random() < supply.boundaryShare) {
    const bounds = [least, most, least + step, most - step, 0, -1, step, 100];
    const bound = pick(random, bounds.filter((each) => fits(each) && Math.abs(each) < boundMax));
    if (bound !== undefined) return bound;
  }
  const count = isName(field, supply) ? supply.key() : randomInteger(random, 1, 9);
  if (fits(count * (multipleOf ?? 1))) return count * (multipleOf ?? 1);
  if (least > most) {
    return ((rule.minimum ?? exclusiveMinimum) + (rule.maximum ?? exclusiveMaximum)) / 2;
  }
  const offset = (count - 1) % (Math.floor((most - least) / step) + 1) * step;
  if (least <= -boundMax) return Math.floor(most / step) * step - offset;
  return (multipleOf === undefined ? least : Math.ceil(least / step) * step) + offset;
}

export function drawText(rule: ScalarRule, field: string, supply: Supply): string {
  const { random } = supply;
  const { minLength = 0, maxLength = Infinity, pattern } = rule;
  const key = supply.key();
  const format = rule.format ?? (isTime(field) ? "date-time" : /url$/i.test(field) ? "uri" : "");
  const formatted = textOfFormat(format, key, supply);
  const fits = (text: string) =>
    text.length >= minLength && text.length <= maxLength && matches(pattern, text);
  if (formatted !== undefined && fits(formatted)) return formatted;
  if (!isName(field, supply) && random() < supply.boundaryShare) {
    const longest = "x".repeat(maxLength <= lengthMax ? maxLength : 40);
    const bound = pick(random, ["x".repeat(minLength), longest, 'Zoë "7"'].filter(fits));
    if (bound !== undefined) return bound;
  }
  let text = `key${key}`.padEnd(minLength, "x").slice(-maxLength);
  if (pattern === undefined) return text;
  // One key has one text, in every field with this pattern.
  const ofKey = seededRandom(BigInt(key));
  for (let tries = 0; tries < 10 && !fits(text); tries++) {
    text = textMatching(pattern, ofKey);
    text = text.padEnd(minLength, text.at(-1));
  }
  return text;
}

function matches(pattern: string | undefined, text: string): boolean {
  try {
    return pattern === undefined ||
      new RegExp(pattern, /\\p\{/i.test(pattern) ? "u" : "").test(text);
  } catch {
    return true; // The schema itself will judge.
  }
}

// deno-lint-ignore ovid/virtual -- it formats a given time, and reads no clock
const drawDate = (supply: Supply) => new Date(drawTime(supply)).toISOString();

function textOfFormat(format: string, key: number, supply: Supply): string | undefined {
  switch (format) {
    case "date-time":
      return drawDate(supply);
    case "date":
      return drawDate(supply).slice(0, 10);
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
